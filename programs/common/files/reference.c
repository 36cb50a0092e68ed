#include "programs/common/files/reference.h"

#include <stdio.h>

#include "proto/base/utf8.h"
#include "proto/value/value.h"

static void text_copy(char *out, struct bytes text)
{
    if (text.size > 0)
        memcpy(out, text.data, text.size);
    out[text.size] = '\0';
}

/* Senders pass whole paths, such as C:\Users\ada\a.pdf. */
static struct bytes last_segment(struct bytes path)
{
    size_t start = path.size;
    while (start > 0 && path.data[start - 1] != '/' && path.data[start - 1] != '\\')
        start--;
    return start == 0 ? path : bytes_of(path.data + start, path.size - start);
}

static void name_set(struct file_reference *reference, struct bytes name)
{
    struct buffer repaired = {0};
    utf8_repair(name, &repaired);
    const struct bytes kept = utf8_cut(buffer_bytes(&repaired), FILE_NAME_BYTES_MAX);
    text_copy(reference->name, kept);
    buffer_done(&repaired);

    char *text = reference->name;
    for (size_t i = 0; i < kept.size; i++)
        if ((unsigned char)text[i] < ' ' || strchr("\x7f/\\", text[i]) != NULL)
            text[i] = '_';
    if (text[0] == '\0' || strcmp(text, ".") == 0 || strcmp(text, "..") == 0)
        text_copy(text, BYTES_LITERAL("file"));
}

void file_reference_rename(struct file_reference *reference, struct bytes name, struct bytes type)
{
    bool is_type =
        type.size > 0 && type.size <= FILE_TYPE_BYTES_MAX && memchr(type.data, '/', type.size);
    for (size_t i = 0; is_type && i < type.size; i++)
        is_type = type.data[i] >= ' ' && type.data[i] <= '~';

    name_set(reference, name);
    text_copy(reference->type, is_type ? type : BYTES_LITERAL("application/octet-stream"));
}

void file_reference_label(struct file_reference *reference, struct bytes name, struct bytes type)
{
    file_reference_rename(reference, last_segment(name), type);
}

bool file_reference_is(struct bytes value)
{
    return value_map_part(value, BYTES_LITERAL(FILE_MEMBER)).size > 0;
}

enum pawl_error file_reference_parse(struct bytes text, struct file_reference *out,
                                     struct pawl_diag *diag)
{
    struct bytes space, id;
    if (!file_path_split(text, &space, &id))
        return diag_fail(diag, PAWL_E_INVALID,
                         "the '$file' of a reference must be NAMESPACE/ID, as an upload or a step "
                         "has returned it");

    *out = (struct file_reference){0};
    text_copy(out->space, space);
    text_copy(out->id, id);
    file_reference_label(out, bytes_of(NULL, 0), bytes_of(NULL, 0));
    return PAWL_OK;
}

enum pawl_error file_reference_read(struct bytes value, struct file_reference *out,
                                    struct pawl_diag *diag)
{
    const struct bytes sha256 = value_map_string(value, BYTES_LITERAL("sha256"));
    int64_t size = -1;
    if (!file_reference_is(value))
        return diag_fail(diag, PAWL_E_INVALID,
                         "the value is not a reference to a file, which is a map with '$file'");
    TRY(file_reference_parse(value_map_string(value, BYTES_LITERAL(FILE_MEMBER)), out, diag));

    file_reference_rename(out, value_map_string(value, BYTES_LITERAL("name")),
                          value_map_string(value, BYTES_LITERAL("type")));
    (void)value_integer(value_map_part(value, BYTES_LITERAL("size")), &size);
    if (size >= 0 && file_id_is_valid(sha256)) { /* a SHA-256 has the form of an ID */
        out->size = (uint64_t)size;
        text_copy(out->sha256, sha256);
    }
    return PAWL_OK;
}

void file_reference_pack(const struct file_reference *reference, struct buffer *out)
{
    char path[sizeof reference->space + sizeof reference->id];
    snprintf(path, sizeof path, "%s/%s", reference->space, reference->id);

    pack_map(out, 5);
    pack_pair_string(out, FILE_MEMBER, bytes_string(path));
    pack_pair_string(out, "name", bytes_string(reference->name));
    pack_pair_string(out, "type", bytes_string(reference->type));
    pack_pair_unsigned(out, "size", reference->size);
    pack_pair_string(out, "sha256", bytes_string(reference->sha256));
}
