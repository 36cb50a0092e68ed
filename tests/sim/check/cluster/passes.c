#include "tests/sim/check/cluster/passes.h"

#include <stdio.h>

#include "tests/sim/must.h"
#include "tests/sim/sim.h"
#include "workflow/rows/state.h"

typedef unsigned long long ull;

const char *const pass_spaces[SPACES] = {"guests-a", "guests-b"};

static void draw_rights(struct random *random, bool may[SPACES])
{
    for (size_t i = 0; i < SPACES; i++)
        may[i] = random_chance(random, 400000);
}

struct pass *pass_draw(struct sim *sim)
{
    struct random random = random_fork(&sim->root, 700 + sim->passes.count);
    struct pass *pass = &sim->passes.at[sim->passes.count++];
    for (size_t i = 0; i < sizeof pass->key; i++)
        pass->key[i] = (uint8_t)random_u64(&random);
    draw_rights(&random, pass->may_start);
    draw_rights(&random, pass->may_read);
    draw_rights(&random, pass->may_serve);
    if (random_chance(&random, 300000))
        pass->life_us = random_between(&random, 500000, 4000000);
    return pass;
}

/* ---- what the chain says ---- */

static struct pass *pass_of_key(struct passes *passes, struct bytes key)
{
    for (size_t i = 0; i < passes->count; i++)
        if (bytes_equal(key, bytes_of(passes->at[i].key, KEY_BYTES)))
            return &passes->at[i];
    return NULL;
}

void passes_session(struct sim *sim, const uint8_t *key, struct id128 session)
{
    struct pass *pass = key != NULL ? pass_of_key(&sim->passes, bytes_of(key, KEY_BYTES)) : NULL;
    if (pass != NULL && pass->session_count < sizeof pass->sessions / sizeof pass->sessions[0])
        pass->sessions[pass->session_count++] = credential_session(key, session);
}

static const struct pass *pass_of_session(const struct sim *sim, struct id128 session)
{
    const struct passes *passes = &sim->passes;
    for (size_t i = 0; i < passes->count; i++)
        for (size_t k = 0; k < passes->at[i].session_count; k++)
            if (id128_equal(chain_session(&sim->chain, passes->at[i].sessions[k]), session))
                return &passes->at[i];
    return NULL;
}

void passes_set_back(struct passes *passes)
{
    for (size_t i = 0; i < passes->count; i++)
        passes->at[i].begin_index = passes->at[i].end_index = passes->at[i].expires_us = 0;
}

static void row_changed(struct sim *sim, uint64_t index, uint64_t clock_us,
                        const struct row_write *write)
{
    struct pass *pass = pass_of_key(&sim->passes, write->key);
    if (pass == NULL)
        return;
    if (write->is_deleted)
        pass->end_index = index;
    else if (pass->begin_index != 0)
        sim_fail(sim, "P15", "entry %llu makes a credential once more", (ull)index);
    pass->begin_index = write->is_deleted ? pass->begin_index : index;
    if (!write->is_deleted && pass->life_us != 0)
        pass->expires_us = clock_us + pass->life_us;
}

static void check_now(struct sim *sim, uint64_t index, uint64_t clock_us, const struct pass *pass,
                      const char *what)
{
    if (pass->begin_index == 0 || pass->end_index != 0)
        sim_fail(sim, "P15", "entry %llu %s for a credential that is not there", (ull)index, what);
    else if (pass->expires_us != 0 && clock_us >= pass->expires_us)
        sim_fail(sim, "P15", "entry %llu %s for a credential whose time is over", (ull)index, what);
}

/* A guest's workflows are called after his credential: "guest3-17". */
static void run_changed(struct sim *sim, uint64_t index, uint64_t clock_us,
                        const struct row_write *write)
{
    struct arena arena = {0};
    struct run_row row;
    unsigned number;
    char name[NAME_BYTES_MAX + 1];
    const bool is_read = run_row_read(write->value, &arena, &row) == PAWL_OK;
    for (size_t i = 0; is_read && i < SPACES && write->is_new; i++) {
        if (!bytes_equal(row.namespace_name, bytes_string(pass_spaces[i])) ||
            bytes_have_prefix(row.workflow_id, BYTES_LITERAL(PASS_BAIT)))
            continue;
        snprintf(name, sizeof name, "%.*s", (int)row.workflow_id.size,
                 (const char *)row.workflow_id.data);
        if (sscanf(name, "guest%u-", &number) != 1 || number >= sim->passes.count)
            sim_fail(sim, "P15", "entry %llu starts %s, and nobody asked for it", (ull)index, name);
        else if (!sim->passes.at[number].may_start[i])
            sim_fail(sim, "P15", "entry %llu starts %s without a right", (ull)index, name);
        else
            check_now(sim, index, clock_us, &sim->passes.at[number], "starts a workflow");
        totals_count(&sim->totals, TOTAL_GUESTS_SERVED);
    }
    arena_done(&arena);
}

static void handed_out(struct sim *sim, uint64_t index, uint64_t clock_us,
                       const struct row_write *write)
{
    struct id128 session;
    struct msg_fence fence;
    if (!handout_key_parse(write->key, &session, &fence))
        return;
    const struct pass *pass = pass_of_session(sim, session);
    if (pass != NULL)
        check_now(sim, index, clock_us, pass, "hands out a step");
}

void passes_entry(struct sim *sim, uint64_t index, const struct entry *entry)
{
    for (size_t i = 0; i < entry->write_count; i++) {
        const struct row_write *write = &entry->writes[i];
        if (write->table == TABLE_INSTANCE && !write->is_deleted)
            run_changed(sim, index, entry->clock_us, write);
        if (write->table == TABLE_HANDOUT && !write->is_deleted)
            handed_out(sim, index, entry->clock_us, write);
    }
    for (size_t i = 0; i < entry->write_count; i++)
        if (entry->writes[i].table == TABLE_CREDENTIAL)
            row_changed(sim, index, entry->clock_us, &entry->writes[i]);
}

/* ---- what guests hear ---- */

static bool is_allowed(const struct pass *pass, const struct pass_question *question)
{
    return (question->kind == REQUEST_START ? pass->may_start : pass->may_read)[question->space];
}

void passes_answer(struct sim *sim, const struct pass_question *question,
                   const struct client_output *answer)
{
    const struct pass *pass = &sim->passes.at[question->pass];
    const bool is_answered = answer->error == PAWL_OK || answer->error == PAWL_E_NOT_FOUND;
    const bool is_refused =
        answer->error == PAWL_E_FORBIDDEN || answer->error == PAWL_E_UNAUTHENTICATED;
    const bool is_there =
        question->was_made && pass->begin_index != 0 && !pass->is_ending && pass->life_us == 0;
    if (is_refused)
        totals_count(&sim->totals, TOTAL_GUESTS_REFUSED);
    if (is_answered && !is_allowed(pass, question))
        sim_fail(sim, "P15", "request %d in %s is answered without a right", (int)question->kind,
                 pass_spaces[question->space]);
    if (answer->error == PAWL_OK && question->kind != REQUEST_START && pass->end_index != 0 &&
        answer->index >= pass->end_index)
        sim_fail(sim, "P15", "a read as of %llu is answered, the credential went with %llu",
                 (ull)answer->index, (ull)pass->end_index);
    if (is_refused && is_there && is_allowed(pass, question))
        sim_fail(sim, "P15", "request %d in %s is refused in spite of a right: %.*s",
                 (int)question->kind, pass_spaces[question->space], (int)answer->detail.size,
                 (const char *)answer->detail.data);
}
