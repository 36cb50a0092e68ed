#include "programs/cli/chaos/verdict.h"

#include <inttypes.h>

#include "programs/cli/chaos/runs.h"
#include "programs/common/shell/print.h"
#include "proto/value/counted.h"

enum { LINES_MAX = 5, FAILURES_MAX = 6 };

struct failures {
    struct failure {
        const char *name, *text;
    } at[FAILURES_MAX];
    uint32_t count;
};

static struct failures failures_of(const struct chaos_verdict *verdict)
{
    static const struct failure of_command[] = {
        [COMMAND_EXITED] = {"command", "the command failed"},
        [COMMAND_INTERRUPTED] = {"interrupted", "the command was interrupted"},
        [COMMAND_TIMED_OUT] = {"timeout", "the command exceeded --timeout"}};
    struct failures failures = {.count = 0};
    uint64_t fault_count = 0;
    for (int kind = 0; kind < FAULT_KINDS; kind++)
        fault_count += verdict->injector->ledger.fault_counts[kind];

    if (verdict->command_code != 0)
        failures.at[failures.count++] = of_command[verdict->command_end];
    if (verdict->audit->lost_count > 0)
        failures.at[failures.count++] = (struct failure){"lost", "a run is lost"};
    if (verdict->audit->newly_stuck_count > 0)
        failures.at[failures.count++] = (struct failure){"stuck", "a fault has left a run stuck"};
    if (verdict->audit->unfinished.failing_count > 0)
        failures.at[failures.count++] =
            (struct failure){"failing", "a step still fails after a fault"};
    if (verdict->is_strict && verdict->audit->unfinished.unawaited_count > 0 &&
        verdict->command_code == 0)
        failures.at[failures.count++] =
            (struct failure){"unawaited", "the command did not wait for a repetition"};
    if (fault_count == 0)
        failures.at[failures.count++] = (struct failure){
            "no-fault", verdict->injector->schedule.work_count == 0
                            ? "no fault struck, because no workflow ran on this cluster"
                            : "no fault struck"};
    return failures;
}

/* ---- as a value ---- */

static void faults_pack(const struct injector *injector, struct buffer *out)
{
    pack_text(out, "faults");
    pack_map(out, FAULT_KINDS);
    for (int kind = 0; kind < FAULT_KINDS; kind++)
        pack_pair_unsigned(out, fault_names[kind], injector->ledger.fault_counts[kind]);

    pack_text(out, "sequence");
    pack_array(out, (uint32_t)injector->struck_count);
    for (size_t i = 0; i < injector->struck_count; i++) {
        pack_map(out, 2);
        pack_pair_string(out, "fault", bytes_string(fault_names[injector->struck[i].kind]));
        pack_pair_unsigned(out, "at", injector->struck[i].at);
    }
}

static void differing_pack(const struct ledger *ledger, struct buffer *out)
{
    const struct counted array = counted_array(out);
    for (const struct ledger_step *at = ledger->differing; at != NULL; at = at->next_differing) {
        const struct counted map = counted_map(out);
        pack_pair_string(out, "workflowId", bytes_string(at->run->workflow_id));
        pack_pair_string(out, "type", bytes_string(at->type));
        pack_pair_string(out, "key", bytes_string(at->key));
        pack_pair_string(out, "first", bytes_string(at->first));
        pack_pair_string(out, at->is_second_error ? "error" : "second", bytes_string(at->second));
        counted_close(map);
    }
    counted_close(array);
}

static bool is_listed(struct bytes steps, const struct ledger_step *step)
{
    struct bytes listed;
    EACH_ELEMENT (listed, steps)
        if (id128_equal(run_id_of(listed), step->run->id) &&
            bytes_equal(value_map_string(listed, BYTES_LITERAL("type")), bytes_string(step->type)))
            return true;
    return false;
}

/* A declined card looks like a handler that trips over its own first attempt. The team can tell. */
static void excused_pack(const struct ledger *ledger, struct bytes failing, struct buffer *out)
{
    const struct counted array = counted_array(out);
    for (const struct ledger_run *run = ledger->runs; run != NULL; run = run->next)
        for (const struct ledger_step *step = run->steps; step != NULL; step = step->next) {
            if (step->fate != FATE_EXCUSED || step->is_broken || is_listed(failing, step))
                continue;

            const struct counted map = counted_map(out);
            pack_pair_string(out, "workflowId", bytes_string(run->workflow_id));
            pack_pair_string(out, "type", bytes_string(step->type));
            pack_pair_string(out, "error", bytes_string(step->excused_error));
            counted_close(map);
        }
    counted_close(array);
}

static void coverage_pack(const struct chaos_verdict *verdict, struct buffer *out)
{
    const struct unfinished *unfinished = &verdict->audit->unfinished;
    pack_optional_value(out, "failing", buffer_bytes(&unfinished->failing));
    pack_optional_value(out, "unawaited", buffer_bytes(&unfinished->unawaited));
    pack_text(out, "excused");
    excused_pack(&verdict->injector->ledger, buffer_bytes(&unfinished->failing), out);
    pack_text(out, "unrepeated");
    ledger_pack_unrepeated(&verdict->injector->ledger, out);
    pack_text(out, "noOverlap");
    ledger_pack_without_overlap(&verdict->injector->ledger, out);

    pack_text(out, "undisturbed");
    pack_array(out, (uint32_t)verdict->undisturbed.count);
    for (size_t i = 0; i < verdict->undisturbed.count; i++)
        pack_text(out, verdict->undisturbed.at[i]);
}

static void verdict_pack(const struct chaos_verdict *verdict, const struct failures *failures,
                         struct buffer *out)
{
    const struct counted map = counted_map(out);
    pack_text(out, "passed");
    pack_bool(out, failures->count == 0);
    pack_text(out, "failures");
    pack_array(out, failures->count);
    for (uint32_t i = 0; i < failures->count; i++)
        pack_text(out, failures->at[i].name);

    pack_pair_unsigned(out, "seed", verdict->injector->seed);
    pack_pair_unsigned(out, "commandExitCode", (uint64_t)verdict->command_code);
    faults_pack(verdict->injector, out);

    pack_pair_unsigned(out, "runs", verdict->audit->run_count);
    pack_pair_unsigned(out, "open", verdict->audit->open_count);
    pack_optional_value(out, "lost", buffer_bytes(&verdict->audit->lost));
    pack_optional_value(out, "stuck", buffer_bytes(&verdict->audit->stuck));
    pack_optional_value(out, "unsettled", buffer_bytes(&verdict->audit->unsettled));

    pack_optional_value(out, "waiting", buffer_bytes(&verdict->audit->waiting));
    coverage_pack(verdict, out);

    pack_text(out, "differing");
    differing_pack(&verdict->injector->ledger, out);
    pack_text(out, "blocked");
    egress_pack_blocked(verdict->egress, out);
    counted_close(map);
}

/* ---- as text ---- */

/* Prints the first line of a string, after its prefix. Prints nothing for any other value. */
static void string_print(const char *prefix, struct bytes value)
{
    struct bytes text;
    if (!value_string(value, &text) || text.size == 0)
        return;

    const uint8_t *end = memchr(text.data, '\n', text.size);
    fputs(prefix, stdout);
    text_print(stdout, end != NULL ? bytes_of(text.data, (size_t)(end - text.data)) : text);
}

static void run_print(struct bytes run)
{
    const struct bytes id = value_member(run, "workflowId");
    string_print(id.size > 0 ? "workflow " : "run ", id.size > 0 ? id : value_member(run, "run"));
    string_print(" of definition ", value_member(run, "definition"));
}

static void stuck_print(struct bytes run)
{
    run_print(run);
    string_print(": ", value_member(run, "errorMessage"));
    if (value_map_is_true(run, BYTES_LITERAL("workerKilled")) &&
        !value_map_is_true(run, BYTES_LITERAL("new")))
        fputs("\n             a fault has killed that worker, so this is no mistake of yours",
              stdout);
}

static void unsettled_print(struct bytes run)
{
    run_print(run);
    const bool is_unknown = node_elements_of(value_member(run, "unknownKeys")).left > 0;
    fputs(is_unknown ? " has an unknown outcome" : " has pending compensations", stdout);
}

static void difference_print(struct bytes step)
{
    string_print("", value_member(step, "type"));
    string_print(" returned ", value_member(step, "first"));
    string_print(", then ", value_member(step, "second"));
    string_print(", then failed: ", value_member(step, "error"));
    string_print("\n             in workflow ", value_member(step, "workflowId"));
    string_print(", step ", value_member(step, "key"));
}

static void step_print(struct bytes step)
{
    string_print("", value_member(step, "type"));
    string_print(" in workflow ", value_member(step, "workflowId"));
    string_print(": ", value_member(step, "error"));
}

static void worker_print(struct bytes name)
{
    string_print("the worker ", name);
    fputs(" was never killed or frozen", stdout);
}

static void no_overlap_print(struct bytes type)
{
    string_print("", type);
    fputs(" had no free slot for a second attempt; raise the worker's concurrency", stdout);
}

static void name_print(struct bytes name)
{
    string_print("", name);
}

static void lists_print(struct bytes verdict)
{
    static const struct {
        const char *label, *key;
        bool is_new;
        void (*print)(struct bytes element);
    } lists[] = {{"Lost:", "lost", false, run_print},
                 {"Newly stuck:", "stuck", true, stuck_print},
                 {"Failing:", "failing", false, step_print},
                 {"Stuck:", "stuck", false, stuck_print},
                 {"Unsettled:", "unsettled", false, unsettled_print},
                 {"Differing:", "differing", false, difference_print},
                 {"Excused:", "excused", false, step_print},
                 {"Not awaited:", "unawaited", false, step_print},
                 {"Unrepeated:", "unrepeated", false, name_print},
                 {"No overlap:", "noOverlap", false, no_overlap_print},
                 {"Undisturbed:", "undisturbed", false, worker_print},
                 {"Blocked:", "blocked", false, name_print}};

    for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++) {
        struct bytes element;
        uint32_t count = 0;
        EACH_ELEMENT (element, value_member(verdict, lists[i].key)) {
            if (value_map_is_true(element, BYTES_LITERAL("new")) != lists[i].is_new ||
                ++count > LINES_MAX)
                continue;
            printf("%-13s", count == 1 ? lists[i].label : "");
            lists[i].print(element);
            putchar('\n');
        }
        if (count > LINES_MAX)
            printf("%-13sand %u more, which -o json lists\n", "", count - LINES_MAX);
    }
}

static void faults_print(const struct ledger *ledger)
{
    static const char *const nouns[FAULT_KINDS] = {[CHAOS_KILL] = "kill",
                                                   [CHAOS_FREEZE] = "freeze",
                                                   [CHAOS_PARTITION] = "partition",
                                                   [CHAOS_GATEWAY] = "gateway restart",
                                                   [CHAOS_REPEAT] = "repeated step",
                                                   [CHAOS_REPLAY] = "replay",
                                                   [CHAOS_LOST_REPORT] = "lost report",
                                                   [CHAOS_OVERLAP] = "overlap",
                                                   [CHAOS_WORKER_KILL] = "worker kill",
                                                   [CHAOS_WORKER_FREEZE] = "worker freeze",
                                                   [CHAOS_CANCEL] = "cancel",
                                                   [CHAOS_ROLLBACK] = "rollback"};
    bool has_any = false;

    fputs("\nFaults:      ", stdout);
    for (int kind = 0; kind < FAULT_KINDS; kind++) {
        const uint64_t count = ledger->fault_counts[kind];
        if (count > 0)
            printf("%s%" PRIu64 " %s%s", has_any ? ", " : "", count, nouns[kind],
                   count > 1 ? "s" : "");
        has_any |= count > 0;
    }
    puts(has_any ? "" : "none");
}

static void summary_print(const struct chaos_verdict *verdict, const struct failures *failures,
                          struct bytes value)
{
    const struct chaos_audit *audit = verdict->audit;
    faults_print(&verdict->injector->ledger);
    printf("Runs:        %" PRIu64 " finished, %" PRIu64 " open; %" PRIu64
           " lost, %u stuck, %u unsettled\n",
           audit->run_count - audit->open_count, audit->open_count, audit->lost_count,
           node_elements_of(value_member(value, "stuck")).left,
           node_elements_of(value_member(value, "unsettled")).left);
    lists_print(value);
    if (failures->count > 0)
        open_runs_print(stdout, value_member(value, "waiting"));
    if (audit->unfinished.unawaited_count > 0 && verdict->command_code == 0)
        puts("Hint:        run `pawl chaos wait` in the test, before it checks the books");

    const char *unsuccessful =
        verdict->command_end == COMMAND_INTERRUPTED ? "INCOMPLETE" : "FAILED";
    printf("Verdict:     %s with --seed %u", failures->count == 0 ? "passed" : unsuccessful,
           verdict->injector->seed);
    for (uint32_t i = 0; i < failures->count; i++)
        printf("%s%s", i == 0 ? ": " : "; ", failures->at[i].text);
    putchar('\n');
}

bool chaos_verdict_print(const struct chaos_verdict *verdict, bool is_json)
{
    const struct failures failures = failures_of(verdict);
    struct buffer value = {.limit = SIZE_MAX};
    verdict_pack(verdict, &failures, &value);
    memory_require(!value.is_failed);

    if (is_json)
        json_print(buffer_bytes(&value));
    else
        summary_print(verdict, &failures, buffer_bytes(&value));
    buffer_done(&value);
    return failures.count == 0;
}
