/* Values of any type: their type, length and text, and errors. */
#include "proto/text/json.h"
#include "workflow/expression/builtins/builtin.h"
#include "workflow/expression/data/failure.h"
#include "workflow/expression/data/large.h"
#include "workflow/expression/data/number.h"
#include "workflow/expression/data/suspicion.h"

bool value_type(struct work *work, struct datum input, const struct datum *arguments,
                struct datum *output_out)
{
    (void)work, (void)arguments;
    *output_out = datum_text(bytes_string(datum_type(input)));
    return true;
}

bool value_not(struct work *work, struct datum input, const struct datum *arguments,
               struct datum *output_out)
{
    (void)arguments;
    if (datum_spells_false(input))
        work->failed_check = DOUBT_TEXT_CONDITION;
    *output_out = datum_bool(!datum_is_truthy(input));
    return true;
}

bool value_length(struct work *work, struct datum input, const struct datum *arguments,
                  struct datum *output_out)
{
    uint32_t count = 0;
    if (input.kind == DATUM_FALSE || input.kind == DATUM_TRUE)
        return work_fail(work, "%v has no length", &input);
    if (datum_is_number(input))
        return math_abs(work, input, arguments, output_out);
    if (input.kind != DATUM_NULL && !datum_length(work, input, &count))
        return false;
    *output_out = datum_integer(count);
    return true;
}

bool value_utf8bytelength(struct work *work, struct datum input, const struct datum *arguments,
                          struct datum *output_out)
{
    (void)arguments;
    if (input.kind != DATUM_STRING)
        return work_fail(work, "%v only strings have UTF-8 byte length", &input);
    *output_out = datum_integer(input.size);
    return true;
}

bool value_tostring(struct work *work, struct datum input, const struct datum *arguments,
                    struct datum *output_out)
{
    struct text text = {.work = work};
    (void)arguments;
    if (input.kind == DATUM_STRING) {
        *output_out = input;
        return true;
    }
    text_append_plain(&text, input);
    return text_take(&text, output_out);
}

/* Both read this as a number that is none. */
static bool is_nan_text(struct bytes text)
{
    if (text.size == 4 && text.data[0] == '-')
        text = bytes_of(text.data + 1, 3);
    return bytes_equal(text, BYTES_LITERAL("nan")) || bytes_equal(text, BYTES_LITERAL("NaN"));
}

bool value_tonumber(struct work *work, struct datum input, const struct datum *arguments,
                    struct datum *output_out)
{
    (void)arguments;
    if (datum_is_number(input)) {
        *output_out = input;
        return true;
    }
    if (input.kind != DATUM_STRING)
        return work_fail(work, "%v cannot be parsed as a number", &input);
    struct bytes text = datum_bytes(input);
    if (is_nan_text(text))
        return math_nan(work, input, NULL, output_out);
    if (text.size > 1 && text.data[0] == '+' && text.data[1] != '-')
        text = bytes_of(text.data + 1, text.size - 1);
    if (!number_parse(work->arena, text, output_out))
        return work_fail(work, "%v cannot be parsed as a number", &input);
    return work_charge(work, WORK_UNITS_PER_REAL) && work_charge_bytes(work, input.size);
}

bool value_tojson(struct work *work, struct datum input, const struct datum *arguments,
                  struct datum *output_out)
{
    struct text text = {.work = work};
    (void)arguments;
    text_append_json(&text, input);
    return text_take(&text, output_out);
}

bool value_fromjson(struct work *work, struct datum input, const struct datum *arguments,
                    struct datum *output_out)
{
    /* "-0," is the text that grows most: nine bytes out of three. */
    enum { BYTES_PER_CHARACTER = 3, BYTES_MORE = 16 };
    struct pawl_diag diag = {.text = ""};
    (void)arguments;
    if (input.kind != DATUM_STRING)
        return work_fail(work, "%v only strings can be parsed", &input);
    if (is_nan_text(datum_bytes(input)))
        return math_nan(work, input, NULL, output_out);
    const size_t capacity = (size_t)input.size * BYTES_PER_CHARACTER + BYTES_MORE;
    uint8_t *memory = work_alloc_charged(work, capacity);
    if (memory == NULL || !work_charge_elements(work, input.size))
        return false;
    struct buffer buffer = {.data = memory, .capacity = capacity, .limit = capacity};
    const enum pawl_error error = json_read(datum_bytes(input), NULL, &buffer, &diag);
    if (error == PAWL_E_LIMIT) {
        const char *limit = arena_string(work->arena, bytes_string(diag.text));
        return work_limit(work, limit != NULL ? limit : "a JSON text is too large");
    }
    if (error != PAWL_OK)
        return work_fail(work, "%s (while parsing '%a')", diag.text, &input);
    *output_out = datum_of_value(buffer_bytes(&buffer));
    return true;
}

bool value_toboolean(struct work *work, struct datum input, const struct datum *arguments,
                     struct datum *output_out)
{
    (void)arguments;
    const bool is_text = input.kind == DATUM_STRING;
    const bool is_true = is_text && bytes_equal(datum_bytes(input), BYTES_LITERAL("true"));
    const bool is_false = is_text && bytes_equal(datum_bytes(input), BYTES_LITERAL("false"));
    if (input.kind == DATUM_TRUE || input.kind == DATUM_FALSE)
        *output_out = input;
    else if (is_true || is_false)
        *output_out = datum_bool(is_true);
    else
        return work_fail(work, "%v cannot be parsed as a boolean", &input);
    return true;
}

bool value_error(struct work *work, struct datum input, const struct datum *arguments,
                 struct datum *output_out)
{
    (void)arguments, (void)output_out;
    return work_raise(work, input);
}

bool value_error_with(struct work *work, struct datum input, const struct datum *arguments,
                      struct datum *output_out)
{
    (void)input, (void)output_out;
    return work_raise(work, arguments[0]);
}

bool value_now(struct work *work, struct datum input, const struct datum *arguments,
               struct datum *output_out)
{
    (void)input, (void)arguments;
    *output_out = number_of_real((double)work->now_us / 1e6);
    return true;
}

bool value_toarray(struct work *work, struct datum input, const struct datum *arguments,
                   struct datum *output_out)
{
    (void)arguments;
    *output_out = input;
    return datum_apparent_kind(input) == DATUM_ARRAY ||
           (datum_array_new(work, 1, output_out) && datum_array_push(work, output_out, input));
}
