#include "proto/text/json_hint.h"

#include "proto/base/text_place.h"
#include "proto/base/typography.h"

static const char not_finite[] = "JSON has no NaN or Infinity; write null or a string";
static const char comment[] = "JSON has no comments";
static const char literal[] = "JSON has true, false and null, in lower case";
static const char quotes[] = "a string in JSON needs straight double quotes";

static const struct {
    const char *start, *cause;
} mistakes[] = {
    {"NaN", not_finite}, {"Infinity", not_finite},
    {"// ", comment},    {"/* ", comment},
    {"#", comment},      {"True", literal},
    {"False", literal},  {"None", literal},
    {"'", quotes},       {"```", "remove the Markdown code fence around the JSON"},
};

static size_t offset_of(struct bytes text, const struct pawl_diag *diag)
{
    struct text_place place = TEXT_PLACE_BEGIN;
    while (place.offset < text.size &&
           ((int)place.line != diag->line || (int)place.column != diag->column ||
            (text.data[place.offset] & 0xc0) == 0x80))
        text_place_advance(&place, text, place.offset + 1);
    return place.offset;
}

static const char *cause_of(struct bytes text, const struct pawl_diag *diag)
{
    size_t offset = offset_of(text, diag);
    if (offset == text.size)
        return NULL;
    const struct bytes rest = bytes_of(text.data + offset, text.size - offset);
    for (size_t i = 0; i < sizeof mistakes / sizeof mistakes[0]; i++)
        if (bytes_have_prefix(rest, bytes_string(mistakes[i].start)))
            return mistakes[i].cause;
    if (starts_with_typographic_quote(rest))
        return quotes;
    if (starts_with_unusual_space(rest))
        return "JSON does not allow a no-break space here; use a plain space";
    while (offset > 0 && text.data[offset - 1] <= ' ')
        offset--;
    if (offset > 0 && text.data[offset - 1] == ',' && (rest.data[0] == '}' || rest.data[0] == ']'))
        return "remove the trailing comma for valid JSON";
    return NULL;
}

void json_explain(struct bytes text, struct pawl_diag *diag)
{
    const struct pawl_diag error = *diag;
    const char *cause = cause_of(text, diag);
    (void)diag_fail(diag, PAWL_E_INVALID, "%s; %s", error.text,
                    cause != NULL ? cause : "the value must be JSON");
}

bool json_error_is_yaml_string(struct bytes text, const struct pawl_diag *diag)
{
    const char *cause = cause_of(text, diag);
    return cause == not_finite || (cause == comment && text.data[offset_of(text, diag)] != '#');
}
