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

/* Each family is a buffer that starts with its HELP line. Returns NULL if there is no memory. */
static struct buffer *family_find(struct prometheus_merge *merge, struct bytes start)
{
    struct buffer *families = (void *)merge->families.data;
    for (size_t i = 0; i < merge->families.size / sizeof *families; i++)
        if (bytes_have_prefix(buffer_bytes(&families[i]), start))
            return &families[i];
    void *added = buffer_extend(&merge->families, sizeof *families);
    return added != NULL ? memset(added, 0, sizeof *families) : NULL;
}

void prometheus_merge_add(struct prometheus_merge *merge, struct bytes page, const char *label,
                          const char *value)
{
    const struct bytes help = BYTES_LITERAL("# HELP ");
    struct buffer *family = NULL;
    bool is_new = false;
    for (const uint8_t *end; page.size > 0 && (end = memchr(page.data, '\n', page.size)) != NULL;) {
        const struct bytes line = bytes_of(page.data, (size_t)(end + 1 - page.data));
        const bool is_help = bytes_have_prefix(line, help);
        size_t size = is_help ? help.size : 0; /* up to the end of the name */
        page = bytes_of(end + 1, page.size - line.size);
        while (strchr("{ \n", line.data[size]) == NULL)
            size++;
        if (is_help) {
            family = family_find(merge, bytes_of(line.data, size + 1));
            is_new = family != NULL && family->size == 0;
        }
        if (family == NULL || size == 0)
            continue;
        if (line.data[0] == '#') {
            buffer_append(family, line.data, is_new ? line.size : 0);
            continue;
        }
        const bool has_labels = line.data[size] == '{';
        buffer_append(family, line.data, size);
        for (const char *const *text =
                 LABELS("{", label, "=\"", value, has_labels ? "\"," : "\"} ");
             *text != NULL; text++)
            buffer_append(family, *text, strlen(*text));
        buffer_append(family, line.data + size + 1, line.size - size - 1);
    }
}

void prometheus_merge_finish(struct prometheus_merge *merge, struct buffer *out)
{
    struct buffer *families = (void *)merge->families.data;
    out->is_failed |= merge->families.is_failed;
    for (size_t i = 0; i < merge->families.size / sizeof *families; i++) {
        buffer_append(out, families[i].data, families[i].size);
        out->is_failed |= families[i].is_failed;
        buffer_done(&families[i]);
    }
    buffer_done(&merge->families);
}
