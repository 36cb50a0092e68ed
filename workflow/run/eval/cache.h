/* The cache of compiled definitions. An engine keeps only it, text_cache.h and value_cache.h.
 *
 * 1. An entry is found by the very bytes of its row: the document, which names itself.
 * 2. Entries go, least recently used first, only before a decision begins; one in use never goes.
 */
#ifndef PAWL_WORKFLOW_RUN_CACHE_H
#define PAWL_WORKFLOW_RUN_CACHE_H

#include "workflow/definition/definition.h"
#include "workflow/rows/changes.h"
#include "workflow/rows/state.h"
#include "workflow/run/eval/computation.h"
#include "workflow/run/eval/text_cache.h"
#include "workflow/time/zone.h"

struct engine;
struct value_cache;

/* An engine that runs the kinds of tasks of a table (definition/clauses/kind.h). NULL: no
 * memory. */
struct engine *engine_of_kinds(const struct task_kind *const kinds[], source_lint *lint);
const struct task_kind *const *engine_kinds(const struct engine *engine);
/* Returns NULL after engine_skip_lint. */
source_lint *engine_lint(const struct engine *engine);
const struct zones *engine_zones(const struct engine *engine);
struct text_cache *engine_texts(struct engine *engine);
struct value_cache *engine_values(struct engine *engine);

/* Makes room in the cache. Definitions that the engine returned earlier become invalid. */
void engine_trim(struct engine *engine);
/* Empties the engine's buffer for packing, makes room in the cache, and returns the buffer. */
struct buffer *engine_scratch(struct engine *engine);

/* The row of the definition that a run follows. */
MUST_USE enum pawl_error wf_definition_row(const struct changes *rows, const struct run_row *run,
                                           struct bytes *row_out);
/* It compiled; lives until the next decide at least. PAWL_E_NOT_LOADED: it is not in the cache, and
 * too large for this engine to compile (engine_keep_light). */
MUST_USE enum pawl_error engine_definition(struct engine *engine, struct bytes row,
                                           struct arena *arena,
                                           const struct definition **definition_out,
                                           struct pawl_diag *diag);
/* Both in one. */
MUST_USE enum pawl_error wf_definition_get(struct engine *engine, const struct changes *rows,
                                           const struct run_row *run,
                                           const struct definition **definition_out,
                                           struct pawl_diag *diag);

#endif
