#include "workflow/run/repair/consequences.h"

#include "proto/base/arena_take.h"
#include "proto/value/counted.h"
#include "workflow/time/time.h"

enum { OF_ONE_KIND_MAX = 20 };

static const char *const kind_names[CONSEQUENCE_KINDS] = {
    [CONSEQUENCE_DEADLINE_EXPIRED] = "deadline-expired",
    [CONSEQUENCE_APPROVAL_SKIPPED] = "approval-skipped",
    [CONSEQUENCE_VALUE_MISSING] = "value-missing",
    [CONSEQUENCE_DEADLINE_RENEWED] = "deadline-renewed",
    [CONSEQUENCE_DEADLINE_KEPT] = "deadline-kept",
    [CONSEQUENCE_VALUE_OUTDATED] = "value-outdated",
    [CONSEQUENCE_VALUE_CHANGED] = "value-changed",
    [CONSEQUENCE_VALUE_KEPT] = "value-kept",
    [CONSEQUENCE_INPUT_CHANGED] = "input-changed",
};

bool wf_is_preview(const struct decide *decide)
{
    return decide->command->control.is_dry_run || decide->context->evaluated != NULL;
}

void wf_consequence_add(struct decide *decide, struct run *run, struct consequence added)
{
    if (run->reliving != NULL)
        return;

    struct consequence **link = &run->consequences;
    for (size_t count = 0; *link != NULL; link = &(*link)->next) {
        count += (*link)->kind == added.kind;
        if (count == OF_ONE_KIND_MAX || bytes_equal((*link)->message, added.message))
            return;
    }

    *link = ARENA_NEW(decide->arena, struct consequence);
    **link = added;
}

static void consequence_pack(struct buffer *out, const struct consequence *each)
{
    const struct counted map = counted_map(out);
    pack_pair_string(out, "kind", bytes_string(kind_names[each->kind]));
    pack_pair_string(out, "message", each->message);
    if (each->task != NULL)
        pack_optional_string(out, "task", each->task->pointer);
    pack_optional_string(out, "title", each->title);
    if (each->due_us != 0)
        time_pair_pack(out, "dueAt", each->due_us);
    pack_optional_flag(out, "renewable", each->is_renewable);
    counted_close(map);
}

void wf_consequences_pack(struct buffer *out, const struct consequence *first)
{
    if (first == NULL)
        return;

    pack_text(out, "consequences");
    const struct counted list = counted_array(out);
    for (enum consequence_kind kind = 0; kind < CONSEQUENCE_KINDS; kind++)
        for (const struct consequence *each = first; each != NULL; each = each->next)
            if (each->kind == kind)
                consequence_pack(out, each);
    counted_close(list);
}

struct bytes wf_consequence_message(struct arena *arena, const struct task *task, const char *words)
{
    const struct bytes subject = task->index != 0 ? task->pointer : BYTES_LITERAL("the workflow");
    struct buffer text = {0};
    buffer_append(&text, subject.data, subject.size);
    buffer_append(&text, " ", 1);
    buffer_append(&text, words, strlen(words));

    return arena_take(arena, &text);
}
