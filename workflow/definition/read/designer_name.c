#include "workflow/definition/read/designer_name.h"

#include <assert.h>
#include <stdio.h>

#include "proto/base/limits.h"
#include "proto/memory/arena_try.h"

struct piece {
    const char *text;
    bool has_number;
};

static const struct piece form_piece = {"_correction", true};

static const struct piece part_pieces[DESIGNER_PARTS] = {
    [DESIGNER_OTHER] = {"", false},
    [DESIGNER_STAGE] = {"-stage", false},
    [DESIGNER_EXIT] = {"-exit", false},
    [DESIGNER_RESULT] = {"-result", false},
    [DESIGNER_BRANCH] = {"-", true},
    [DESIGNER_ON] = {"-on", true},
    [DESIGNER_WON] = {"-won", true},
    [DESIGNER_CORRECTION] = {"-correction", true},
    [DESIGNER_RESTORE] = {"-record-restore", true},
};

/* Removes the piece from the start of `rest`. Changes nothing if it is not there. */
static bool piece_take(struct piece piece, struct bytes *rest, uint32_t *number_out)
{
    if (!bytes_have_prefix(*rest, bytes_string(piece.text)))
        return false;

    const size_t digits_at = strlen(piece.text);
    size_t end = digits_at;
    if (piece.has_number) {
        /* No block has more than BRANCHES_MAX branches, so further digits cannot matter. */
        uint32_t number = 0;
        while (end < rest->size && rest->data[end] >= '0' && rest->data[end] <= '9' &&
               number < BRANCHES_MAX)
            number = number * 10 + (uint32_t)(rest->data[end++] - '0');
        if (end == digits_at)
            return false;
        *number_out = number;
    }

    *rest = bytes_of(rest->data + end, rest->size - end);
    return true;
}

bool designer_name_parse(struct bytes text, struct bytes id, struct designer_name *name_out)
{
    assert(id.size > 0);
    if (!bytes_have_prefix(text, id))
        return false;

    struct designer_name name = {.id = bytes_of(text.data, id.size),
                                 .form = DESIGNER_NO_BRANCH,
                                 .number = DESIGNER_NO_BRANCH,
                                 .tail = bytes_of(text.data + id.size, text.size - id.size)};
    (void)piece_take(form_piece, &name.tail, &name.form);
    for (int part = DESIGNER_OTHER + 1; part < DESIGNER_PARTS && name.part == DESIGNER_OTHER;
         part++)
        if (piece_take(part_pieces[part], &name.tail, &name.number))
            name.part = (enum designer_part)part;

    *name_out = name;
    return true;
}

enum designer_part designer_name_part(struct bytes text)
{
    /* The ID of a custom task can contain hyphens, so the ID is the shortest prefix that fits. */
    for (size_t size = 1; size < text.size; size++) {
        struct designer_name name;
        if (designer_name_parse(text, bytes_of(text.data, size), &name) && name.tail.size == 0)
            return name.part;
    }
    return DESIGNER_OTHER;
}

static void piece_append(struct buffer *out, struct piece piece, uint32_t number)
{
    assert(piece.has_number == (number != DESIGNER_NO_BRANCH));
    buffer_append(out, piece.text, strlen(piece.text));
    if (!piece.has_number)
        return;

    char digits[sizeof "4294967295"];
    buffer_append(out, digits, (size_t)snprintf(digits, sizeof digits, "%u", number));
}

struct bytes designer_name_build(const struct designer_name *name, struct arena *arena)
{
    struct buffer out = {0};
    BUFFER_SCOPED(&out);
    buffer_append(&out, name->id.data, name->id.size);
    if (name->form != DESIGNER_NO_BRANCH)
        piece_append(&out, form_piece, name->form);
    piece_append(&out, part_pieces[name->part], name->number);
    buffer_append(&out, name->tail.data, name->tail.size);

    const struct bytes text =
        out.is_failed ? bytes_of(NULL, 0) : arena_copy(arena, buffer_bytes(&out));
    return text;
}
