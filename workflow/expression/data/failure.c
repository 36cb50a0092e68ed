#include "workflow/expression/data/failure.h"

#include <stdarg.h>

#include "workflow/expression/data/large.h"
#include "workflow/expression/data/text.h"

static void fail_part(struct text *text, char kind, va_list *arguments)
{
    if (kind == 's') {
        text_append(text, bytes_string(va_arg(*arguments, const char *)));
        return;
    }
    const struct datum *datum = va_arg(*arguments, const struct datum *);
    if (!work_may_read(text->work, *datum)) { /* the member itself might have been right */
        text->is_failed = true;
        return;
    }
    if (kind == 'a')
        text_append(text, datum_bytes(*datum));
    if (kind == 't' || kind == 'v')
        text_append(text, bytes_string(datum_type(*datum)));
    if (kind == 'v')
        text_append(text, BYTES_LITERAL(" ("));
    if (kind == 'v' || kind == 'j')
        text_append_brief(text, *datum);
    if (kind == 'v')
        text_append(text, BYTES_LITERAL(")"));
}

bool work_fail(struct work *work, const char *format, ...)
{
    struct text text = {.work = work};
    va_list arguments;
    va_start(arguments, format);
    for (const char *at = format; *at != '\0'; at++) {
        if (*at == '%')
            fail_part(&text, *++at, &arguments);
        else
            text_append(&text, bytes_of(at, 1));
    }
    va_end(arguments);
    struct datum message;
    if (!text_take(&text, &message))
        return false;
    return work_raise(work, message);
}
