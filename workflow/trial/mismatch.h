/* Notes where a scenario's input or answer does not fit its form, so that an editor can name the
 * field. The play's outcome is the same without the note, so a failure only omits it. */
#ifndef PAWL_WORKFLOW_TRIAL_MISMATCH_H
#define PAWL_WORKFLOW_TRIAL_MISMATCH_H

#include "proto/base/reason.h"
#include "workflow/trial/play.h"

/* A failed run keeps only the sentence about its input, so this checks the input again. */
void mismatch_of_input_note(const struct definition *definition, struct bytes input,
                            struct arena *arena, struct played *played);
/* `reason` is that of the rejected answer to the human task played->steps[step]. */
void mismatch_of_answer_note(struct reason reason, size_t step, struct arena *arena,
                             struct played *played);

#endif
