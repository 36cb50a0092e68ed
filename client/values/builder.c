#include "client/values/builder.h"

#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "proto/base/utf8.h"
#include "proto/large/lift.h"
#include "proto/text/json.h"
#include "proto/text/json_large.h"
#include "proto/value/value_builder.h"

enum builder_state {
    BUILDER_EMPTY,
    BUILDER_MEMBERS,  /* the first call had a key, and opened the outermost object */
    BUILDER_VALUE,    /* the first call had no key, and wrote or opened the whole value */
    BUILDER_FINISHED, /* `value` is complete */
};

struct pawl_builder {
    enum builder_state state;
    enum pawl_error error; /* the first; nothing is written after it */
    struct pawl_diag diag;
    struct buffer value, json;
    struct value_builder nesting; /* the mark of a key is its offset in `value` */
};

struct pawl_builder *pawl_builder_new(void)
{
    struct pawl_builder *builder = calloc(1, sizeof *builder);
    if (builder == NULL)
        return NULL;

    builder->value.limit = builder->json.limit = LARGE_BUFFER_BYTES_MAX;
    value_builder_init(&builder->nesting, &builder->value, NULL, &value_limits_large);
    return builder;
}

void pawl_builder_free(struct pawl_builder *builder)
{
    if (builder == NULL)
        return;

    value_keys_done(&builder->nesting.keys);
    buffer_done(&builder->value);
    buffer_done(&builder->json);
    free(builder);
}

/* ---- errors ---- */

static bool is_usable(const struct pawl_builder *builder)
{
    return builder != NULL && builder->error == PAWL_OK;
}

/* Records why a value cannot be added, and returns false. */
static bool reject(struct pawl_builder *builder, enum pawl_error error, const char *key,
                   const char *why)
{
    builder->error = key != NULL
                         ? diag_fail(&builder->diag, error, "cannot add \"%s\": %s", key, why)
                         : diag_fail(&builder->diag, error, "cannot add a value: %s", why);
    return false;
}

/* Takes the result of a call on `nesting`, and returns true if the call succeeded. */
static bool nesting_check(struct pawl_builder *builder, enum pawl_error error)
{
    if (error != PAWL_OK)
        builder->error = diag_fail(&builder->diag, error, "%s", builder->nesting.problem);
    return error == PAWL_OK;
}

/* ---- nesting ---- */

static uint32_t outer_depth(const struct pawl_builder *builder)
{
    return builder->state == BUILDER_MEMBERS ? 1 : 0;
}

/* Returns why a value with this key, or without one, does not fit here, or NULL if it does. */
static const char *position_problem(const struct pawl_builder *builder, const char *key)
{
    if (builder->state == BUILDER_EMPTY)
        return NULL;
    if (builder->nesting.depth == 0)
        return "the value is already complete";
    if (value_builder_is_in_map(&builder->nesting))
        return key == NULL ? "a member of an object needs a key" : NULL;
    return key != NULL ? "an element of an array takes NULL as its key" : NULL;
}

/* Writes the key of the next value. Returns false if that value must not be written. */
static bool key_put(struct pawl_builder *builder, const char *key)
{
    if (!is_usable(builder))
        return false;
    const struct bytes name = bytes_string(key);
    const char *problem =
        utf8_is_valid(name) ? position_problem(builder, key) : "the key is not UTF-8";
    if (problem != NULL)
        return reject(builder, PAWL_E_INVALID, key, problem);

    struct value_builder *nesting = &builder->nesting;
    if (builder->state == BUILDER_EMPTY) {
        builder->state = key != NULL ? BUILDER_MEMBERS : BUILDER_VALUE;
        if (key != NULL && !nesting_check(builder, value_builder_open(nesting, true, 0)))
            return false;
    }
    if (key == NULL)
        return true;

    const uint32_t mark = (uint32_t)builder->value.size;
    if (!nesting_check(builder, value_builder_node(nesting, mark)))
        return false;
    pack_string(&builder->value, name);
    return nesting_check(builder, value_builder_key(nesting, name.size, mark));
}

/* Returns true if the caller must now pack exactly one value. */
static bool value_begin(struct pawl_builder *builder, const char *key)
{
    return key_put(builder, key) &&
           nesting_check(builder, value_builder_node(&builder->nesting, 0));
}

static void container_close(struct pawl_builder *builder)
{
    const enum pawl_error error = value_builder_close(&builder->nesting);
    if (error != PAWL_E_INVALID) {
        (void)nesting_check(builder, error);
        return;
    }

    const uint32_t mark = builder->nesting.problem_mark;
    struct bytes key = BYTES_LITERAL("");
    (void)value_string(bytes_of(builder->value.data + mark, builder->value.size - mark), &key);
    builder->error = diag_fail(&builder->diag, error, "the key \"%.*s\" was added twice",
                               (int)key.size, (const char *)key.data);
}

void pawl_put_object(struct pawl_builder *builder, const char *key)
{
    if (key_put(builder, key))
        (void)nesting_check(builder, value_builder_open(&builder->nesting, true, 0));
}

void pawl_put_array(struct pawl_builder *builder, const char *key)
{
    if (key_put(builder, key))
        (void)nesting_check(builder, value_builder_open(&builder->nesting, false, 0));
}

void pawl_put_end(struct pawl_builder *builder)
{
    if (!is_usable(builder))
        return;

    if (builder->nesting.depth > outer_depth(builder))
        container_close(builder);
    else
        builder->error =
            diag_fail(&builder->diag, PAWL_E_INVALID, "pawl_put_end found no open object or array");
}

/* ---- values ---- */

void pawl_put_null(struct pawl_builder *builder, const char *key)
{
    if (value_begin(builder, key))
        pack_null(&builder->value);
}

void pawl_put_bool(struct pawl_builder *builder, const char *key, bool value)
{
    if (value_begin(builder, key))
        pack_bool(&builder->value, value);
}

void pawl_put_int(struct pawl_builder *builder, const char *key, int64_t value)
{
    if (value_begin(builder, key))
        pack_integer(&builder->value, value);
}

void pawl_put_double(struct pawl_builder *builder, const char *key, double value)
{
    if (!value_begin(builder, key))
        return;

    if (isfinite(value))
        pack_float(&builder->value, value);
    else
        (void)reject(builder, PAWL_E_INVALID, key, "the number is not finite");
}

static void text_put(struct pawl_builder *builder, const char *key, struct bytes text)
{
    if (!value_begin(builder, key))
        return;

    if (utf8_is_valid(text))
        pack_string(&builder->value, text);
    else
        (void)reject(builder, PAWL_E_INVALID, key, "the string is not UTF-8");
}

void pawl_put_string(struct pawl_builder *builder, const char *key, const char *value)
{
    if (value != NULL)
        text_put(builder, key, bytes_string(value));
    else
        pawl_put_null(builder, key);
}

void pawl_put_format(struct pawl_builder *builder, const char *key, const char *format, ...)
{
    if (!is_usable(builder))
        return;

    char *text;
    va_list values;
    va_start(values, format);
    const int size = vasprintf(&text, format, values);
    va_end(values);
    if (size < 0) {
        (void)reject(builder, PAWL_E_NO_MEMORY, key, "the string cannot be formatted");
        return;
    }

    text_put(builder, key, bytes_of(text, (size_t)size));
    free(text);
}

void pawl_put_json(struct pawl_builder *builder, const char *key, const char *json)
{
    if (!value_begin(builder, key))
        return;

    struct pawl_diag why = {.line = 0};
    const enum pawl_error error =
        json_read_large(bytes_string(json != NULL ? json : "null"), &value_limits_large, false,
                        &builder->value, &why);
    if (error != PAWL_OK)
        (void)reject(builder, error, key, why.text);
}

/* ---- the result ---- */

static void outermost_close(struct pawl_builder *builder)
{
    if (builder->nesting.depth > outer_depth(builder))
        builder->error = diag_fail(&builder->diag, PAWL_E_INVALID,
                                   "an object or array is still open; call pawl_put_end");
    else if (builder->state == BUILDER_EMPTY)
        pack_map(&builder->value, 0);
    else if (builder->state == BUILDER_MEMBERS)
        container_close(builder);

    if (builder->error == PAWL_OK)
        (void)nesting_check(builder, value_builder_check(&builder->nesting, 0));
    builder->state = BUILDER_FINISHED;
}

enum pawl_error builder_finish(struct pawl_builder *builder, struct bytes *value_out,
                               struct pawl_diag *diag)
{
    if (builder == NULL)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for a builder");

    if (builder->error == PAWL_OK && builder->state != BUILDER_FINISHED)
        outermost_close(builder);
    if (builder->error != PAWL_OK)
        return diag_fail(diag, builder->error, "%s", builder->diag.text);

    *value_out = buffer_bytes(&builder->value);
    return PAWL_OK;
}

enum pawl_error pawl_builder_json(struct pawl_builder *builder, const char **json_out,
                                  struct pawl_diag *diag)
{
    struct bytes value = {NULL, 0};
    TRY(builder_finish(builder, &value, diag));
    /* pawl_put_json has checked its parts only one by one. */
    TRY(value_check(value, &value_limits_large, diag));

    if (builder->json.size == 0) {
        json_write(value, JSON_COMPACT, &builder->json);
        buffer_append(&builder->json, "", 1);
    }
    if (builder->json.is_failed)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the JSON text");

    *json_out = (const char *)builder->json.data;
    return PAWL_OK;
}
