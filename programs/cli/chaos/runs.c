#include "programs/cli/chaos/runs.h"

#include "programs/common/resources/document.h"
#include "programs/common/shell/print.h"
#include "proto/value/counted.h"

enum { PAGE_RUNS = 1000, CURSOR_BYTES = 256, EXPLAINED_RUNS_MAX = 5, EXPLAINED_WAITS_MAX = 3 };

struct id128 run_id_of(struct bytes run)
{
    struct id128 id = {{0}};
    (void)id128_parse(value_map_string(run, BYTES_LITERAL("run")), &id);
    return id;
}

static enum pawl_error run_visit(struct pawl *pawl, const struct run_search *search,
                                 struct bytes run, struct pawl_diag *diag)
{
    struct bytes why = {0};
    if (!search->needs_why) {
        search->visit(search->self, run, why);
        return PAWL_OK;
    }

    char id[37];
    id128_format(run_id_of(run), id);
    const struct pawl_target target = {.size = sizeof target, .run = id};
    struct pawl_answer *answer = NULL;
    const enum pawl_error error = pawl_why(pawl, &target, &answer, diag);
    if (error == PAWL_OK) {
        why.data = pawl_answer_msgpack(answer, &why.size);
        search->visit(search->self, run, why);
    }
    pawl_answer_free(answer);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error; /* it has just been deleted */
}

static enum pawl_error page_visit(struct pawl *pawl, const struct run_search *search,
                                  struct pawl_answer *answer, uint32_t *count,
                                  struct pawl_diag *diag)
{
    struct bytes page, run;
    page.data = pawl_answer_msgpack(answer, &page.size);

    EACH_ELEMENT (run, value_member(page, "instances")) {
        TRY(run_visit(pawl, search, run, diag));
        ++*count;
    }
    return PAWL_OK;
}

enum pawl_error runs_visit(struct pawl *pawl, const struct run_search *search,
                           struct pawl_diag *diag)
{
    char cursor[CURSOR_BYTES] = "";
    uint32_t count = 0;
    do {
        const struct pawl_list list = {.size = sizeof list,
                                       .limit =
                                           search->limit > 0 ? search->limit - count : PAGE_RUNS,
                                       .after = cursor,
                                       .after_bytes = strlen(cursor),
                                       .query = search->query,
                                       .has_details = search->query != NULL};
        struct pawl_answer *answer = NULL;
        enum pawl_error error = pawl_list(pawl, &list, &answer, diag);
        if (error == PAWL_OK) {
            const char *next = pawl_answer_text(answer, "next");
            snprintf(cursor, sizeof cursor, "%s", next != NULL ? next : "");
            error = page_visit(pawl, search, answer, &count, diag);
        }
        pawl_answer_free(answer);
        TRY(error);
    } while (cursor[0] != '\0' && (search->limit == 0 || count < search->limit));
    return PAWL_OK;
}

/* ---- what open runs are waiting for ---- */

static void explanation_pack(void *self, struct bytes run, struct bytes why)
{
    struct buffer *out = self;
    const struct counted map = counted_map(out);
    for (const char *const *key = NAMES("namespace", "workflowId", "run", "definition");
         *key != NULL; key++)
        pack_optional_value(out, *key, value_member(run, *key));

    struct bytes wait;
    uint32_t count = 0;
    pack_text(out, "waits");
    const struct counted waits = counted_array(out);
    EACH_ELEMENT (wait, value_member(why, "waits")) {
        if (++count > EXPLAINED_WAITS_MAX)
            break;
        const struct counted entry = counted_map(out);
        pack_optional_value(out, "task", value_member(wait, "task"));
        pack_optional_value(out, "message", value_member(wait, "says"));
        counted_close(entry);
    }
    counted_close(waits);
    counted_close(map);
}

enum pawl_error open_runs_pack(struct pawl *pawl, struct buffer *out, struct pawl_diag *diag)
{
    const struct run_search search = {OPEN_RUNS, EXPLAINED_RUNS_MAX, true, explanation_pack, out};
    const struct counted array = counted_array(out);
    const enum pawl_error error = runs_visit(pawl, &search, diag);
    counted_close(array);
    return out->is_failed ? PAWL_E_NO_MEMORY : error;
}

/* Prints the first line of a member and then the suffix, unless the member is missing. */
static void member_print(FILE *file, struct bytes map, const char *key, const char *suffix)
{
    const struct bytes text = value_map_string(map, bytes_string(key));
    if (text.size == 0)
        return;

    const uint8_t *end = memchr(text.data, '\n', text.size);
    text_print(file, end != NULL ? bytes_of(text.data, (size_t)(end - text.data)) : text);
    fputs(suffix, file);
}

void open_runs_print(FILE *file, struct bytes array)
{
    const char *label = "Open:";
    struct bytes run, wait;

    EACH_ELEMENT (run, array) {
        fprintf(file, "%-13sworkflow ", label);
        member_print(file, run, "workflowId", " of definition ");
        member_print(file, run, "definition", "\n");
        label = "";

        EACH_ELEMENT (wait, value_member(run, "waits")) {
            fprintf(file, "%15s", "");
            member_print(file, wait, "task", ": ");
            member_print(file, wait, "message", "\n");
        }
    }
}
