/* Compares a rendered string with the outline of its template (expression/outline.h). That shows
 * which segments of a path are empty, and a null that an earlier task has joined into a text. */
#ifndef PAWL_WORKFLOW_RUN_ARGUMENTS_RENDERING_H
#define PAWL_WORKFLOW_RUN_ARGUMENTS_RENDERING_H

#include "workflow/run/eval/run.h"

struct rendering {
    struct bytes outline, text;
};

/* `template` is NULL if the value is data. */
MUST_USE enum pawl_error wf_rendering_make(struct decide *decide, const struct template *template,
                                           struct bytes value, struct rendering *rendering_out);

/* These return true if the text has "null" as a word, or between slashes, and no literal does. */
bool rendering_has_null_word(struct rendering rendering);
bool rendering_has_null_segment(struct rendering rendering);

/* Returns the header that the flaw is in, or no bytes if it is in nothing that can be a key. */
struct bytes wf_key_value(struct bytes arguments, const struct flaw *flaw);

struct bytes uri_without_query(struct bytes uri);
/* Returns EMPTY_SEGMENT_NONE, _INNER, _LAST or _POSSIBLE. */
enum empty_segment empty_segment_of(struct rendering uri);

#endif
