#include "programs/common/export/exposition.h"

#include <stdio.h>

static void text_append(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

void exposition_family(struct buffer *out, const char *name, const char *type, const char *help)
{
    const char *const parts[] = {"# HELP ", name, " ", help, "\n# TYPE ", name, " ", type, "\n"};
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++)
        text_append(out, parts[i]);
}

static void label_append(struct buffer *out, const char *name, const char *value)
{
    text_append(out, name);
    text_append(out, "=\"");
    for (; *value != '\0'; value++) {
        if (*value == '"' || *value == '\\' || *value == '\n')
            text_append(out, "\\");
        buffer_append(out, *value == '\n' ? "n" : value, 1);
    }
    text_append(out, "\"");
}

void exposition_sample(struct buffer *out, const char *name, const char *const *labels,
                       double value)
{
    char number[32];
    text_append(out, name);
    for (size_t i = 0; labels != NULL && labels[i] != NULL; i += 2) {
        text_append(out, i == 0 ? "{" : ",");
        label_append(out, labels[i], labels[i + 1]);
    }
    snprintf(number, sizeof number, "%s %.15g\n", labels != NULL ? "}" : "", value);
    text_append(out, number);
}

void exposition_single(struct buffer *out, const char *name, const char *type, const char *help,
                       const char *const *labels, double value)
{
    exposition_family(out, name, type, help);
    exposition_sample(out, name, labels, value);
}
