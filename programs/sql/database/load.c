#include "programs/sql/database/load.h"

#include <libpq-fe.h>

#include "programs/sql/database/driver.h"

enum { CHUNK_BYTES = 32768 };

/* `result` may be NULL. */
static bool load_fail(struct load *load, const PGresult *result, struct failure *failure)
{
    const PGconn *handle = postgresql_handle(load->connection);
    const char *sqlstate = PQresultErrorField(result, PG_DIAG_SQLSTATE);
    const char *context = PQresultErrorField(result, PG_DIAG_CONTEXT); /* has the column */
    if (sqlstate != NULL)
        (void)failure_set_state(failure, sqlstate, "%s%s%s",
                                PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY),
                                context != NULL ? ": " : "", context != NULL ? context : "");
    else
        (void)failure_set_state(failure, "08006", "lost the connection: %s",
                                PQerrorMessage(handle));
    load->connection->is_broken |= sqlstate == NULL || PQstatus(handle) != CONNECTION_OK;
    return connection_explain(load->connection, failure);
}

/* Takes the result that ends the command, and returns to pipeline mode. */
static bool command_end(struct load *load, PGresult *result, struct failure *failure)
{
    PGconn *handle = postgresql_handle(load->connection);
    const bool has_succeeded =
        PQresultStatus(result) == PGRES_COMMAND_OK || load_fail(load, result, failure);
    PQclear(result);
    if (!load->connection->is_broken)
        PQclear(PQgetResult(handle)); /* NULL, once the server is ready */
    const bool is_usable = !load->connection->is_broken && PQenterPipelineMode(handle);
    load->connection->is_broken = !is_usable;
    return has_succeeded && (is_usable || load_fail(load, NULL, failure));
}

bool load_begin(struct load *load, const char *sql, struct failure *failure)
{
    PGconn *handle = postgresql_handle(load->connection);
    PGresult *result = PQexitPipelineMode(handle) ? PQexec(handle, sql) : NULL;
    if (PQresultStatus(result) != PGRES_COPY_IN)
        return command_end(load, result, failure);
    PQclear(result);
    return true;
}

static bool unsent_send(struct load *load, struct failure *failure)
{
    struct buffer *unsent = &load->unsent;
    if (unsent->is_failed)
        return failure_no_memory(failure);
    const int status = PQputCopyData(postgresql_handle(load->connection),
                                     (const char *)unsent->data, (int)unsent->size);
    buffer_reset(unsent);
    return status == 1 || load_fail(load, NULL, failure);
}

static void escaped_append(struct bytes text, struct buffer *out)
{
    static const uint8_t escapes[256] = {['\\'] = '\\', ['\n'] = 'n', ['\r'] = 'r', ['\t'] = 't'};
    uint8_t *at = buffer_extend(out, 2 * text.size);
    if (at == NULL)
        return;
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t escape = escapes[text.data[i]];
        if (escape != 0)
            *at++ = '\\';
        *at++ = escape != 0 ? escape : text.data[i];
    }
    out->size = (size_t)(at - out->data);
}

bool load_row(struct load *load, const struct cell *cells, size_t count, struct failure *failure)
{
    for (size_t i = 0; i < count; i++) {
        const struct bytes text = cells[i].text;
        if (text.data == NULL)
            buffer_append(&load->unsent, "\\N", 2);
        for (size_t at = 0; text.data != NULL && at < text.size; at += CHUNK_BYTES) {
            const size_t left = text.size - at;
            if (at > 0 && !unsent_send(load, failure))
                return false;
            escaped_append(bytes_of(text.data + at, left < CHUNK_BYTES ? left : CHUNK_BYTES),
                           &load->unsent);
        }
        buffer_append(&load->unsent, i + 1 < count ? "\t" : "\n", 1);
    }
    return load->unsent.size < CHUNK_BYTES || unsent_send(load, failure);
}

bool load_end(struct load *load, struct failure *failure)
{
    PGconn *handle = postgresql_handle(load->connection);
    const bool is_sent = unsent_send(load, failure) &&
                         (PQputCopyEnd(handle, NULL) == 1 || load_fail(load, NULL, failure));
    buffer_done(&load->unsent);
    load->connection->is_broken |= !is_sent;
    return is_sent && command_end(load, PQgetResult(handle), failure);
}
