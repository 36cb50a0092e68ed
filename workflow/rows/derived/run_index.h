/* The run index: two rows of TABLE_SEARCH for each run, under names that no attribute can have.
 *
 *     namespace NUL "@d" NUL definition run
 *     namespace NUL "@p" NUL (open | finished) run
 *
 * 1. From cluster version 13 on, the entry that starts, finishes, reopens or deletes a run also
 *    updates its rows. A deleted run has none, even while its header remains.
 * 2. All runs from `search_since.indexed_from` on have both rows. An older run may lack either, but
 *    has no wrong one. CMD_INDEX adds the missing rows, newest run first, and lowers that bound.
 * 3. The index is complete once no run is older than the bound. Readers use it only then.
 */
#ifndef PAWL_WORKFLOW_ROWS_DERIVED_RUN_INDEX_H
#define PAWL_WORKFLOW_ROWS_DERIVED_RUN_INDEX_H

#include "proto/codec/codec.h"
#include "proto/messages/rows.h"
#include "proto/value/value.h"

/* Short, because every run pays for them in the log and in the store. */
#define SEARCH_DEFINITION BYTES_LITERAL("@d")
#define SEARCH_PHASE      BYTES_LITERAL("@p")

enum run_phase {
    RUN_PHASE_NONE, /* the run is not stored yet, or is deleted */
    RUN_PHASE_OPEN,
    RUN_PHASE_FINISHED,
};

/* `status` is an enum run_status, or 0 for a run that is not stored yet. */
enum run_phase run_phase_of(uint8_t status);
struct value_head run_phase_value(enum run_phase phase);

/* Return the key of a row or, if `run` is NULL, the prefix of all. No data means no memory. */
struct bytes key_run_phase(struct arena *arena, struct bytes namespace_name, enum run_phase phase,
                           const struct id128 *run);
struct bytes key_run_definition(struct arena *arena, struct bytes namespace_name,
                                struct bytes definition, const struct id128 *run);

struct run_index_state {
    bool has_bound; /* false until the first start or CMD_INDEX at cluster version 13 */
    struct id128 indexed_from;
    bool is_complete;
};

/* The view must be able to scan TABLE_INSTANCE. Returns PAWL_E_CORRUPT, or an error of the view. */
MUST_USE enum pawl_error run_index_state_read(const struct view *view,
                                              struct run_index_state *state_out);

/* The body of CMD_INDEX. With no bound stored yet, the command only sets one. */
struct index_piece {
    struct id128 from; /* the bound that the scan saw; under another one the piece is ignored */
    struct id128 to;   /* the new bound */
    struct bytes runs; /* the IDs of all runs between the two, 16 bytes each */
};
extern const struct schema schema_index_piece;

#endif
