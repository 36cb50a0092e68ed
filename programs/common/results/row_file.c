#include "programs/common/results/row_file.h"

enum { CHUNK_BYTES = 64 << 10 };

enum pawl_error row_file_open(struct row_file *file, struct file_store *store, const char *space,
                              struct bytes options, struct pawl_diag *diag)
{
    file->writer = NULL;
    file->options = options;
    TRY(row_writer_init(&file->rows, options, diag));
    return file_writer_open(store, space, FILE_SIZE_UNKNOWN, &file->writer, diag);
}

static enum pawl_error text_flush(struct row_file *file, struct pawl_diag *diag)
{
    TRY(file_writer_write(file->writer, buffer_bytes(&file->rows.text), diag));
    buffer_reset(&file->rows.text);
    return PAWL_OK;
}

enum pawl_error row_file_add(struct row_file *file, struct bytes row, struct pawl_diag *diag)
{
    TRY(row_writer_add(&file->rows, row, diag));
    return file->rows.text.size >= CHUNK_BYTES ? text_flush(file, diag) : PAWL_OK;
}

enum pawl_error row_file_commit(struct row_file *file, struct buffer *out, struct pawl_diag *diag)
{
    const struct bytes name = value_map_string(file->options, BYTES_LITERAL("name"));
    const struct bytes type = value_map_string(file->options, BYTES_LITERAL("type"));
    struct file_reference named, reference;
    file_reference_rename(&named, name, type.size > 0 ? type : row_writer_media_type(&file->rows));
    TRY(text_flush(file, diag));
    TRY(file_writer_commit(file->writer, bytes_string(named.name), bytes_string(named.type),
                           &reference, diag));

    file_reference_pack(&reference, out);
    return out->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

void row_file_close(struct row_file *file)
{
    file_writer_close(file->writer);
    file->writer = NULL;
    row_writer_done(&file->rows);
}
