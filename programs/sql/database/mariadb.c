/* The port on MariaDB Connector/C, for MariaDB and MySQL. Every statement is prepared on the
 * server, so no value is ever part of SQL text. */
#include <errmsg.h>
#include <mysql.h>
#include <mysqld_error.h>
#include <stdio.h>
#include <stdlib.h>

#include "programs/sql/database/driver.h"
#include "programs/sql/database/mariadb_coercions.h"
#include "programs/sql/database/mariadb_lists.h"
#include "programs/sql/database/parameters.h"
#include "programs/sql/database/rows.h"
#include "programs/sql/database/times.h"
#include "programs/sql/database/url.h"
#include "proto/text/json.h"

enum {
    CACHED_MAX = 32,
    CHARSET_BINARY = 63,
    CELL_BYTES_INLINE = 128,
    MYSQL_QUERY_TIMEOUT = 3024,
    MYSQL_LOCK_NOWAIT = 3572,
    MYSQL_CHECK_VIOLATED = 3819,
    MYSQL_IDLE_TIMEOUT = 4031,
};

struct cached {
    char *sql;
    MYSQL_STMT *prepared;
};

struct mariadb {
    struct connection connection;
    MYSQL *handle;
    unsigned long id; /* on the server */
    char *url;        /* for the connection that cancels a statement */
    bool is_configured, may_have_warnings;
    /* Only statements without columns, which are not affected by a changed table. */
    struct cached cache[CACHED_MAX];
    size_t evicted;
};

/* ---- errors ---- */

/* The errors whose SQLSTATE does not determine their kind. */
static const struct {
    unsigned number;
    enum failure_kind kind;
} numbers[] = {
    {ER_DUP_ENTRY, FAILURE_DUPLICATE},
    {ER_CHECKREAD, FAILURE_CONFLICT},
    {ER_NEED_REPREPARE, FAILURE_CONFLICT},
    {ER_LOCK_WAIT_TIMEOUT, FAILURE_BUSY},
    {MYSQL_LOCK_NOWAIT, FAILURE_BUSY},
    {ER_DISK_FULL, FAILURE_BUSY},
    {ER_RECORD_FILE_FULL, FAILURE_BUSY},
    {ER_OUTOFMEMORY, FAILURE_BUSY},
    {ER_OUT_OF_RESOURCES, FAILURE_BUSY},
    {ER_LOCK_TABLE_FULL, FAILURE_BUSY},
    {ER_QUERY_INTERRUPTED, FAILURE_BUSY},
    {ER_ERROR_DURING_COMMIT, FAILURE_BUSY},
    {ER_MAX_PREPARED_STMT_COUNT_REACHED, FAILURE_BUSY},
    {ER_STATEMENT_TIMEOUT, FAILURE_TIMEOUT},
    {MYSQL_QUERY_TIMEOUT, FAILURE_TIMEOUT},
    {ER_CONNECTION_KILLED, FAILURE_CONNECTION},
    {MYSQL_IDLE_TIMEOUT, FAILURE_CONNECTION},
    {ER_CON_COUNT_ERROR, FAILURE_CONNECTION},
    {ER_TOO_MANY_USER_CONNECTIONS, FAILURE_CONNECTION},
    {ER_USER_LIMIT_REACHED, FAILURE_CONNECTION},
    {ER_OPTION_PREVENTS_STATEMENT, FAILURE_CONNECTION}, /* a replica, after a failover */
    {ER_READ_ONLY_MODE, FAILURE_CONNECTION},
    {ER_DBACCESS_DENIED_ERROR, FAILURE_AUTHORIZATION},
    {ER_TABLEACCESS_DENIED_ERROR, FAILURE_AUTHORIZATION},
    {ER_COLUMNACCESS_DENIED_ERROR, FAILURE_AUTHORIZATION},
    {ER_NO_DEFAULT_FOR_FIELD, FAILURE_DATA},
    {WARN_DATA_TRUNCATED, FAILURE_DATA},
    {ER_TRUNCATED_WRONG_VALUE_FOR_FIELD, FAILURE_DATA},
    {ER_WRONG_VALUE, FAILURE_DATA},
    {MYSQL_CHECK_VIOLATED, FAILURE_DATA},
};

/* `prepared` may be NULL. `lost` is the SQLSTATE for the library's own errors. */
static bool error_take(MYSQL *handle, MYSQL_STMT *prepared, const char *lost,
                       struct failure *failure)
{
    const bool is_own = prepared != NULL && mysql_stmt_errno(prepared) != 0;
    const unsigned number = is_own ? mysql_stmt_errno(prepared) : mysql_errno(handle);
    const char *sqlstate = is_own ? mysql_stmt_sqlstate(prepared) : mysql_sqlstate(handle);
    const bool is_client = number == 0 || (number >= CR_MIN_ERROR && number <= CR_MAX_ERROR) ||
                           (number >= CER_MIN_ERROR && number <= CER_MAX_ERROR);
    (void)failure_set_state(failure, is_client ? lost : sqlstate, "error %u: %s", number,
                            is_own ? mysql_stmt_error(prepared) : mysql_error(handle));
    for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++)
        if (numbers[i].number == number)
            failure->kind = numbers[i].kind;
    return false;
}

static bool mariadb_fail(struct mariadb *self, MYSQL_STMT *prepared, struct failure *failure)
{
    return error_take(self->handle, prepared, "08006", failure);
}

/* ---- connecting ---- */

static void tls_configure(MYSQL *handle, const struct database_url *address)
{
    const char *mode = address->sslmode != NULL ? address->sslmode : "prefer";
    /* Without verification, the library continues in plain text if the server has no TLS. */
    const my_bool is_offered = strcmp(mode, "disable") != 0;
    const my_bool is_verified = strcmp(mode, "verify-full") == 0;
    mysql_options(handle, MYSQL_OPT_SSL_ENFORCE, &is_offered);
    mysql_options(handle, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &is_verified);
    if (is_offered)
        mysql_ssl_set(handle, address->sslkey, address->sslcert, address->sslrootcert, NULL, NULL);
}

static MYSQL *handle_open(const struct database_url *address, struct failure *failure)
{
    const unsigned timeout_s = CONNECT_TIMEOUT_S, off = 0;
    const bool is_socket = address->host != NULL && address->host[0] == '/';
    const unsigned protocol =
        address->host == NULL || is_socket ? MYSQL_PROTOCOL_SOCKET : MYSQL_PROTOCOL_TCP;
    MYSQL *handle = mysql_init(NULL); /* initializes the library once, safely for threads */
    if (handle == NULL) {
        (void)failure_no_memory(failure);
        return NULL;
    }
    mysql_options(handle, MYSQL_OPT_CONNECT_TIMEOUT, &timeout_s);
    mysql_options(handle, MYSQL_OPT_LOCAL_INFILE, &off);
    mysql_options(handle, MYSQL_OPT_PROTOCOL, &protocol);
    mysql_options(handle, MYSQL_SET_CHARSET_NAME, "utf8mb4");
    tls_configure(handle, address);
    if (mysql_real_connect(handle, is_socket ? NULL : address->host, address->user,
                           address->password, address->dbname,
                           address->port != NULL ? (unsigned)strtoul(address->port, NULL, 10) : 0,
                           is_socket ? address->host : NULL, CLIENT_FOUND_ROWS) == NULL)
        (void)error_take(handle, NULL, "08001", failure);
    else if (address->sslmode != NULL && strcmp(address->sslmode, "require") == 0 &&
             mysql_get_ssl_cipher(handle) == NULL)
        (void)failure_set_state(failure, "08001", "sslmode is require, but the server has no TLS");
    else
        return handle;
    mysql_close(handle);
    return NULL;
}

static struct connection *mariadb_open(const struct database_url *address, struct failure *failure)
{
    MYSQL *handle = handle_open(address, failure);
    if (handle == NULL)
        return NULL;
    struct mariadb *self = calloc(1, sizeof *self);
    if (self == NULL) {
        mysql_close(handle);
        (void)failure_no_memory(failure);
        return NULL;
    }
    self->handle = handle;
    self->id = mysql_thread_id(handle);
    self->url = strdup(address->url);
    self->connection.fd = mysql_get_socket(handle);
    return &self->connection;
}

static void query_kill(const struct mariadb *self)
{
    struct arena arena = {0};
    struct database_url address;
    struct failure ignored;
    char sql[48];
    MYSQL *handle = self->url != NULL && database_url_parse(self->url, &arena, &address) == NULL
                        ? handle_open(&address, &ignored)
                        : NULL;
    arena_done(&arena);
    if (handle == NULL)
        return;
    snprintf(sql, sizeof sql, "kill query %lu", self->id);
    (void)mysql_send_query(handle, sql, strlen(sql)); /* the reply could take any time */
    mysql_close(handle);
}

static void cached_done(struct cached *cached)
{
    if (cached->prepared != NULL)
        mysql_stmt_close(cached->prepared);
    free(cached->sql);
    *cached = (struct cached){0};
}

static void mariadb_close(struct connection *connection)
{
    struct mariadb *self = (struct mariadb *)connection;
    for (size_t i = 0; i < CACHED_MAX; i++)
        cached_done(&self->cache[i]);
    mysql_close(self->handle);
    if (connection->interruption != 0)
        query_kill(self);
    free(self->url);
    free(self);
}

/* ---- parameters ---- */

static enum parameter_type type_of(const struct parameter *parameter)
{
    return parameter->type == PARAMETER_AUTO && value_kind_of(parameter->value) == VALUE_BINARY
               ? PARAMETER_BYTES
               : parameter->type;
}

union number {
    int64_t integer;
    uint64_t large;
    double real;
};

/* A number has the type that it would have as a literal: with a fraction, it is a decimal. */
static void bind_fill(struct bytes value, enum parameter_type type, char *text,
                      union number *number, MYSQL_BIND *bind)
{
    const enum value_kind kind = value_kind_of(value);
    const bool is_numeric = type == PARAMETER_AUTO || type == PARAMETER_DECIMAL;
    bind->buffer = text;
    if (text == NULL) {
        bind->buffer_type = MYSQL_TYPE_NULL;
    } else if (is_numeric && (kind == VALUE_BOOL || kind == VALUE_INTEGER)) {
        number->integer = kind == VALUE_BOOL ? text[0] == 't' : strtoll(text, NULL, 10);
        *bind = (MYSQL_BIND){.buffer_type = MYSQL_TYPE_LONGLONG, .buffer = number};
    } else if (type == PARAMETER_AUTO && kind == VALUE_UNSIGNED) {
        number->large = strtoull(text, NULL, 10);
        *bind =
            (MYSQL_BIND){.buffer_type = MYSQL_TYPE_LONGLONG, .buffer = number, .is_unsigned = 1};
    } else if (is_numeric && kind == VALUE_FLOAT && strchr(text, 'e') != NULL) {
        number->real = strtod(text, NULL);
        *bind = (MYSQL_BIND){.buffer_type = MYSQL_TYPE_DOUBLE, .buffer = number};
    } else if (type == PARAMETER_DECIMAL || (is_numeric && kind == VALUE_FLOAT)) {
        bind->buffer_type = MYSQL_TYPE_NEWDECIMAL;
    } else {
        bind->buffer_type = type == PARAMETER_BYTES ? MYSQL_TYPE_BLOB : MYSQL_TYPE_STRING;
    }
}

static bool parameters_bind(struct mariadb *self, MYSQL_STMT *prepared,
                            const struct statement *statement, struct failure *failure)
{
    struct arena *arena = &self->connection.arena;
    const size_t count = statement->parameter_count;
    const size_t written = statement->written.numbers != NULL ? statement->written.count : count;
    if (mysql_stmt_param_count(prepared) != count)
        return failure_set(failure, FAILURE_INVALID, "it takes %lu parameters, but has %zu",
                           mysql_stmt_param_count(prepared) + written - count, written);
    MYSQL_BIND *binds = arena_array(arena, count + 1, sizeof *binds);
    union number *values = arena_array(arena, count + 1, sizeof *values);
    char **instants = (char **)arena_array(arena, count + 1, sizeof *instants);
    size_t instant_count = 0;
    if (binds == NULL || values == NULL || instants == NULL)
        return failure_no_memory(failure);
    for (size_t i = 0; i < count; i++) {
        const enum parameter_type type = type_of(&statement->parameters[i]);
        struct bytes encoded, given;
        if (!parameter_encode(statement, i, type, arena, &encoded, failure))
            return false;
        char *text = encoded.data != NULL ? arena_string(arena, encoded) : NULL; /* not const */
        if (encoded.data != NULL && text == NULL)
            return failure_no_memory(failure);
        binds[i].buffer_length = encoded.size;
        bind_fill(statement->parameters[i].value, type, text, &values[i], &binds[i]);
        if (type == PARAMETER_TIMESTAMP && self->connection.zone != NULL &&
            value_string(statement->parameters[i].value, &given) &&
            time_form_of(given) > TIME_LOCAL)
            instants[instant_count++] = text;
    }
    if (!times_convert(&self->connection, instants, instant_count, false, failure))
        return false;
    return count == 0 || mysql_stmt_bind_param(prepared, binds) == 0 ||
           mariadb_fail(self, prepared, failure);
}

/* ---- results ---- */

struct column {
    union {
        char text[CELL_BYTES_INLINE];
        double real;
        float single;
    };
    unsigned long size;
    my_bool is_null, is_truncated;
    char *large; /* a value that does not fit into `text` */
};

static enum cell_kind kind_of(const MYSQL_FIELD *field)
{
    MARIADB_CONST_STRING format = {0};
    (void)mariadb_field_attr(&format, field, MARIADB_FIELD_ATTR_FORMAT_NAME);
    if (bytes_equal(bytes_of(format.str, format.length), BYTES_LITERAL("json")))
        return CELL_JSON;
    switch ((int)field->type) {
    case MYSQL_TYPE_TINY:
    case MYSQL_TYPE_SHORT:
    case MYSQL_TYPE_INT24:
    case MYSQL_TYPE_LONG:
    case MYSQL_TYPE_LONGLONG:
    case MYSQL_TYPE_YEAR:
    case MYSQL_TYPE_BIT:
        return CELL_INTEGER;
    case MYSQL_TYPE_FLOAT:
    case MYSQL_TYPE_DOUBLE:
        return CELL_FLOAT;
    case MYSQL_TYPE_JSON:
        return CELL_JSON;
    case MYSQL_TYPE_DATETIME:
        return CELL_TIMESTAMP;
    case MYSQL_TYPE_TIMESTAMP:
        return CELL_TIMESTAMP_UTC;
    default:
        return field->type >= MYSQL_TYPE_TINY_BLOB && field->charsetnr == CHARSET_BINARY
                   ? CELL_BYTES
                   : CELL_TEXT;
    }
}

static struct cell cell_of(const MYSQL_FIELD *field)
{
    const enum cell_kind kind = kind_of(field);
    return (struct cell){.name = field->name,
                         .kind = kind,
                         .variant = field->type == MYSQL_TYPE_BIT     ? VARIANT_BITS
                                    : field->type == MYSQL_TYPE_FLOAT ? VARIANT_SINGLE
                                    : field->type == MYSQL_TYPE_JSON  ? VARIANT_PARSED
                                                                      : VARIANT_NONE,
                         .bit_count = field->length < 64 ? (uint8_t)field->length : 64,
                         .is_decimal = field->type == MYSQL_TYPE_NEWDECIMAL,
                         .is_unordered = kind == CELL_FLOAT || kind == CELL_JSON ||
                                         field->type == MYSQL_TYPE_BIT ||
                                         field->type == MYSQL_TYPE_GEOMETRY ||
                                         (field->flags & (ENUM_FLAG | SET_FLAG)) != 0};
}

/* Replaces a binary number by the shortest text that has its value. */
static void number_format(enum enum_field_types type, struct column *column)
{
    const float single = column->single;
    uint64_t bits = 0;
    if (type == MYSQL_TYPE_DOUBLE)
        json_format_float(column->real, column->text);
    for (int digits = 6; type == MYSQL_TYPE_FLOAT && digits <= 9; digits++) {
        snprintf(column->text, sizeof column->text, "%.*g", digits, (double)single);
        if (strtof(column->text, NULL) == single)
            break;
    }
    if (type == MYSQL_TYPE_BIT) {
        for (size_t i = 0; i < column->size && i < sizeof bits; i++)
            bits = bits << 8 | (uint8_t)column->text[i];
        snprintf(column->text, sizeof column->text, "%llu", (unsigned long long)bits);
    }
    column->size = strlen(column->text);
}

static bool cell_read(MYSQL_STMT *prepared, unsigned index, enum enum_field_types type,
                      struct column *column, struct cell *cell)
{
    cell->text = bytes_of(NULL, 0);
    if (column->is_null)
        return true;
    if (cell->kind == CELL_FLOAT || type == MYSQL_TYPE_BIT)
        number_format(type, column);
    cell->text = bytes_of(column->text, column->size);
    if (column->size < sizeof column->text)
        return true;
    free(column->large);
    column->large = malloc(column->size + 1);
    cell->text.data = (const uint8_t *)column->large;
    MYSQL_BIND bind = {.buffer_type = MYSQL_TYPE_STRING,
                       .buffer = column->large,
                       .buffer_length = column->size + 1};
    return column->large != NULL && mysql_stmt_fetch_column(prepared, &bind, index, 0) == 0;
}

static bool sink_begin(struct mariadb *self, struct row_sink *sink, struct cell *cells,
                       size_t count, struct failure *failure)
{
    /* Converting a local time takes a query, which cannot run while the rows arrive. */
    for (size_t i = 0; i < count && self->connection.zone != NULL; i++)
        if (cells[i].kind == CELL_TIMESTAMP_UTC)
            cells[i].kind = CELL_TIMESTAMP;

    if (sink->begin(sink, cells, count, failure))
        return true;
    connection_interrupt(&self->connection, FAILURE_TOO_LARGE); /* drops the rows */
    return false;
}

static bool rows_fetch(struct mariadb *self, MYSQL_STMT *prepared, struct batch *batch,
                       struct column *columns, struct failure *failure)
{
    struct statement *statement = batch->statements[batch->completed];
    const unsigned count = mysql_stmt_field_count(prepared);
    const MYSQL_FIELD *fields = mariadb_stmt_fetch_fields(prepared);
    MYSQL_BIND *binds = arena_array(&self->connection.arena, count, sizeof *binds);
    struct cell *cells = arena_array(&self->connection.arena, count, sizeof *cells);
    if (binds == NULL || cells == NULL)
        return failure_no_memory(failure);
    for (unsigned i = 0; i < count; i++) {
        cells[i] = cell_of(&fields[i]);
        binds[i] = (MYSQL_BIND){.buffer_type = cells[i].kind == CELL_FLOAT ? fields[i].type
                                                                           : MYSQL_TYPE_STRING,
                                .buffer = columns[i].text,
                                .buffer_length = sizeof columns[i].text,
                                .length = &columns[i].size,
                                .is_null = &columns[i].is_null,
                                .error = &columns[i].is_truncated};
    }
    if (statement->sink != NULL && !sink_begin(self, statement->sink, cells, count, failure))
        return false;
    int status = mysql_stmt_bind_result(prepared, binds) == 0 ? mysql_stmt_fetch(prepared) : 1;
    for (; status == 0 || status == MYSQL_DATA_TRUNCATED; status = mysql_stmt_fetch(prepared)) {
        bool is_read = true;
        for (unsigned i = 0; i < count && is_read; i++)
            is_read = cell_read(prepared, i, fields[i].type, &columns[i], &cells[i]) ||
                      failure_no_memory(failure);
        statement->returned += statement->row_take != NULL;
        if (is_read && (statement->row_take != NULL
                            ? statement->row_take(statement->user, cells, count, failure)
                            : row_append(batch, statement, cells, count, failure)))
            continue;
        connection_interrupt(&self->connection, FAILURE_TOO_LARGE); /* drops further rows */
        return false;
    }
    return status == MYSQL_NO_DATA || mariadb_fail(self, prepared, failure);
}

/* ---- statements ---- */

static bool prepared_execute(struct mariadb *self, MYSQL_STMT *prepared, struct batch *batch,
                             struct failure *failure)
{
    struct statement *statement = batch->statements[batch->completed];
    if (!parameters_bind(self, prepared, statement, failure))
        return false;
    if (mysql_stmt_execute(prepared) != 0)
        return mariadb_fail(self, prepared, failure);
    const unsigned count = mysql_stmt_field_count(prepared);
    if (count == 0) {
        statement->row_count = mysql_stmt_affected_rows(prepared);
        return true;
    }
    struct column *columns = arena_array(&self->connection.arena, count, sizeof *columns);
    if (columns == NULL)
        return failure_no_memory(failure);
    const bool has_succeeded = rows_fetch(self, prepared, batch, columns, failure);
    for (unsigned i = 0; i < count; i++)
        free(columns[i].large);
    statement->row_count = statement->returned;
    return has_succeeded;
}

static bool command_run(struct mariadb *self, const char *sql, struct failure *failure)
{
    return mysql_real_query(self->handle, sql, strlen(sql)) == 0 ||
           mariadb_fail(self, NULL, failure);
}

static bool instants_convert(struct connection *connection, const struct statement *statement,
                             struct failure *failure)
{
    const size_t count = statement->instants->size / sizeof(size_t);
    char **times = (char **)arena_array(&connection->arena, count + 1, sizeof *times);
    if (times == NULL || statement->instants->is_failed)
        return failure_no_memory(failure);
    for (size_t i = 0, offset; i < count; i++) {
        memcpy(&offset, statement->instants->data + i * sizeof offset, sizeof offset);
        times[i] = (char *)statement->rows.data + offset;
    }
    return times_convert(connection, times, count, true, failure);
}

/* The library does not count the warnings that follow rows. */
static bool prepared_run(struct mariadb *self, MYSQL_STMT *prepared, struct batch *batch,
                         struct failure *failure)
{
    struct statement *statement = batch->statements[batch->completed];
    struct connection *connection = &self->connection;
    struct buffer instants = {0};
    /* MariaDB keeps old warnings until a statement uses a table. */
    if (statement->is_checked && self->may_have_warnings && mariadb_connection(self->handle) &&
        !command_run(self, "do (select 1 from (select 1) as t)", failure))
        return false;
    statement->instants = connection->zone != NULL ? &instants : NULL;
    bool is_valid = prepared_execute(self, prepared, batch, failure);
    const bool may_have_warned =
        !is_valid || mysql_stmt_field_count(prepared) > 0 || mysql_warning_count(self->handle) > 0;
    self->may_have_warnings =
        may_have_warned || (self->may_have_warnings && !statement->is_checked);
    if (is_valid && may_have_warned && (statement->is_checked || statement->is_strict))
        is_valid = coercions_check(connection, statement, &self->may_have_warnings, failure);
    if (is_valid && statement->instants != NULL)
        is_valid = instants_convert(connection, statement, failure);
    statement->instants = NULL;
    buffer_done(&instants);
    return is_valid;
}

static bool statement_run(struct mariadb *self, struct batch *batch, struct failure *failure)
{
    const char *sql = coercions_prevent(&self->connection, batch->statements[batch->completed],
                                        !mariadb_connection(self->handle), failure);
    const bool is_strict = batch->statements[batch->completed]->is_strict;
    if (sql == NULL)
        return false;
    for (size_t i = 0; i < CACHED_MAX && !is_strict; i++)
        if (self->cache[i].sql != NULL && strcmp(self->cache[i].sql, sql) == 0)
            return prepared_run(self, self->cache[i].prepared, batch, failure);
    struct cached fresh = {strdup(sql), mysql_stmt_init(self->handle)};
    bool has_succeeded;
    if (fresh.sql == NULL || fresh.prepared == NULL)
        has_succeeded = failure_no_memory(failure);
    else if (mysql_stmt_prepare(fresh.prepared, sql, strlen(sql)) != 0)
        has_succeeded = mariadb_fail(self, fresh.prepared, failure);
    else
        has_succeeded = prepared_run(self, fresh.prepared, batch, failure);
    if (has_succeeded && !is_strict && mysql_stmt_field_count(fresh.prepared) == 0) {
        struct cached *slot = &self->cache[self->evicted++ % CACHED_MAX];
        cached_done(slot);
        *slot = fresh;
    } else {
        cached_done(&fresh);
    }
    return has_succeeded;
}

/* Other steps share the session, so its settings are restored. */
static bool strict_run(struct mariadb *self, struct batch *batch, struct failure *failure)
{
    struct failure ignored;
    if (!command_run(self,
                     "set @pawl_mode = @@sql_mode, @pawl_notes = @@sql_notes, sql_notes = 1, "
                     "sql_mode = 'STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO'",
                     failure))
        return false;
    const bool has_succeeded = statement_run(self, batch, failure);
    if (command_run(self, "set sql_mode = @pawl_mode, sql_notes = @pawl_notes",
                    has_succeeded ? failure : &ignored))
        return has_succeeded;
    self->connection.is_broken = true;
    return false;
}

/* The caller may run the statement again, after the connection's arena is reset. */
static bool expanded_run(struct mariadb *self, struct batch *batch, struct failure *failure)
{
    struct statement *statement = batch->statements[batch->completed];
    const struct statement given = *statement;
    const bool has_succeeded = lists_expand(statement, &self->connection.arena, failure) &&
                               statement_run(self, batch, failure);

    statement->sql = given.sql;
    statement->parameters = given.parameters;
    statement->parameter_count = given.parameter_count;
    statement->written = given.written;
    return has_succeeded;
}

/* MySQL has no timeout for idle transactions alone, so it also closes idle connections. */
static const char *idle_variable(struct mariadb *self)
{
    return mariadb_connection(self->handle) ? "idle_transaction_timeout" : "wait_timeout";
}

static bool idle_limit_set(struct mariadb *self, uint32_t idle_ms, struct failure *failure)
{
    char sql[64];
    snprintf(sql, sizeof sql, "set %s = %u", idle_variable(self), (idle_ms + 999) / 1000);
    return command_run(self, sql, failure);
}

static bool session_configure(struct mariadb *self, struct failure *failure)
{
    const bool is_mariadb = mariadb_connection(self->handle);
    const char *name = self->connection.zone != NULL ? self->connection.zone : "+00:00";
    char sql[300], zone[100];
    snprintf(zone, sizeof zone, "time_zone = '%s', ", name);
    snprintf(sql, sizeof sql, "set %sautocommit = 1, %s = %u%s, %s = %u",
             name[0] != '\0' ? zone : "", is_mariadb ? "max_statement_time" : "max_execution_time",
             self->connection.timeout_ms, is_mariadb ? " / 1000" : "", idle_variable(self),
             (connection_idle_ms(&self->connection) + 999) / 1000);
    self->is_configured = command_run(self, sql, failure);
    if (mysql_errno(self->handle) == ER_UNKNOWN_TIME_ZONE)
        return failure_set(failure, FAILURE_INVALID,
                           "the server does not know the time zone %s; load its time zone tables "
                           "with mysql_tzinfo_to_sql, or set 'timeZone' to database",
                           name);
    return self->is_configured;
}

static MYSQL_RES *mariadb_query(struct connection *connection, const char *sql,
                                struct failure *failure)
{
    struct mariadb *self = (struct mariadb *)connection;
    if ((!self->is_configured && !session_configure(self, failure)) ||
        !command_run(self, sql, failure))
        return NULL;
    MYSQL_RES *rows = mysql_store_result(self->handle);
    if (rows == NULL)
        (void)mariadb_fail(self, NULL, failure);
    return rows;
}

static bool mariadb_run(struct connection *connection, struct batch *batch, struct failure *failure)
{
    struct mariadb *self = (struct mariadb *)connection;
    const char *begin = batch->is_read_only ? "start transaction read only" : "start transaction";
    if (!self->is_configured && !session_configure(self, failure))
        return false;
    if (batch->begins && !command_run(self, begin, failure))
        return false;
    for (; batch->completed < batch->count; batch->completed++)
        if (batch->statements[batch->completed]->is_strict ? !strict_run(self, batch, failure)
                                                           : !expanded_run(self, batch, failure))
            return false;
    if (batch->pauses && !mariadb_connection(self->handle)) {
        self->is_configured = false; /* the next batch restores the short timeout */
        return idle_limit_set(self, connection->timeout_ms + 1, failure);
    }
    if (batch->idle_ms > 0)
        return idle_limit_set(self, batch->idle_ms, failure);
    return !batch->commits || command_run(self, "commit", failure);
}

const struct driver mariadb_driver = {DIALECT_MARIADB, mariadb_open, mariadb_run, mariadb_close,
                                      mariadb_query};
