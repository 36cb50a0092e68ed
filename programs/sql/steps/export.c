#include "programs/sql/steps/export.h"

#include "programs/common/results/row_file.h"
#include "programs/sql/database/rows.h"

struct file_export {
    struct row_sink sink; /* the first member */
    struct bytes options;
    struct row_file file;
    struct pawl_diag diag;
    bool has_columns;
};

static bool store_check(const struct file_export *target, enum pawl_error error,
                        struct failure *failure)
{
    if (error == PAWL_OK)
        return true;

    const bool is_invalid = error == PAWL_E_INVALID || error == PAWL_E_UNSUPPORTED;
    const enum failure_kind kind = is_invalid              ? FAILURE_INVALID
                                   : error == PAWL_E_LIMIT ? FAILURE_DATA
                                                           : FAILURE_BUSY;
    return failure_set(failure, kind, "cannot write the file: %s",
                       target->diag.text[0] != '\0' ? target->diag.text : pawl_error_text(error));
}

static bool columns_take(struct row_sink *sink, const struct cell *cells, size_t count,
                         struct failure *failure)
{
    struct file_export *target = (struct file_export *)sink;
    enum pawl_error error = PAWL_OK;
    target->has_columns = count > 0;

    for (size_t i = 0; i < count && error == PAWL_OK; i++)
        error = row_writer_declare(&target->file.rows, bytes_string(cells[i].name), &target->diag);
    if (error == PAWL_OK)
        error = row_writer_begin(&target->file.rows, &target->diag);
    return store_check(target, error, failure);
}

static bool row_take(struct row_sink *sink, struct bytes row, struct failure *failure)
{
    struct file_export *target = (struct file_export *)sink;
    return store_check(target, row_file_add(&target->file, row, &target->diag), failure);
}

struct file_export *export_read(struct bytes options, struct arena *arena, struct failure *failure)
{
    if (value_map_string(options, BYTES_LITERAL("name")).size == 0) {
        (void)failure_set(failure, FAILURE_INVALID, "'file' needs a 'name', such as report.csv");
        return NULL;
    }

    struct file_export *target = ARENA_NEW(arena, struct file_export);
    if (target == NULL) {
        (void)failure_no_memory(failure);
        return NULL;
    }
    target->sink = (struct row_sink){columns_take, row_take};
    target->options = options;
    return target;
}

bool export_open(struct file_export *target, struct transaction *transaction,
                 struct statement *statement)
{
    const char *space =
        bytes_string(transaction->namespace).size > 0 ? transaction->namespace : "default";
    statement->sink = &target->sink;

    const enum pawl_error error =
        row_file_open(&target->file, transaction->store, space, target->options, &target->diag);
    return store_check(target, error, &transaction->failure);
}

bool export_commit(struct file_export *target, struct buffer *out, struct failure *failure)
{
    if (!target->has_columns)
        return failure_set(failure, FAILURE_INVALID, "it returns no columns for its 'file'");
    return store_check(target, row_file_commit(&target->file, out, &target->diag), failure);
}

void export_close(struct file_export *target)
{
    if (target != NULL)
        row_file_close(&target->file);
}
