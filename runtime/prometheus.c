#include "runtime/prometheus.h"

#include <stdio.h>

static void text_append(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

void prometheus_family(struct buffer *out, const char *name, const char *type, const char *help)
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

void prometheus_sample_text(struct buffer *out, const char *name, const char *const *labels,
                            const char *number)
{
    text_append(out, name);
    for (size_t i = 0; labels != NULL && labels[i] != NULL; i += 2) {
        text_append(out, i == 0 ? "{" : ",");
        label_append(out, labels[i], labels[i + 1]);
    }
    text_append(out, labels != NULL ? "} " : " ");
    text_append(out, number);
    text_append(out, "\n");
}

void prometheus_sample(struct buffer *out, const char *name, const char *const *labels,
                       double value)
{
    char number[32];
    snprintf(number, sizeof number, "%.15g", value);
    prometheus_sample_text(out, name, labels, number);
}

void prometheus_single(struct buffer *out, const char *name, const char *type, const char *help,
                       const char *const *labels, double value)
{
    prometheus_family(out, name, type, help);
    prometheus_sample(out, name, labels, value);
}
