#include "runtime/roff.h"

#include <ctype.h>
#include <stdbool.h>
#include <string.h>

static void escaped_write(FILE *file, const char *text, size_t size)
{
    static const char special[] = "\\-'`\"~^";
    static const char *const escapes[] = {"\\e",   "\\-",   "\\(aq", "\\(ga",
                                          "\\(dq", "\\(ti", "\\(ha"};
    for (size_t i = 0; i < size; i++) {
        const char *found = strchr(special, text[i]);
        if (i == 0 && text[i] == '.')
            fputs("\\&", file);
        if (found != NULL)
            fputs(escapes[found - special], file);
        else
            fputc(text[i] == '\n' ? ' ' : text[i], file);
    }
}

static void part_write(FILE *file, const char *before, const char *text, const char *after)
{
    fputs(before, file);
    escaped_write(file, text, strlen(text));
    fputs(after, file);
}

void roff_begin(FILE *file, const char *name, int section, const char *summary)
{
    fputs(".TH ", file);
    for (const char *at = name; *at != '\0'; at++)
        fputc(toupper(*at), file);
    fprintf(file, " %d \"\" \"pawl %s\" \"pawl manual\"\n.nh\n.ad l\n", section, PAWL_VERSION);
    part_write(file, ".SH NAME\n", name, " \\- ");
    part_write(file, "", summary, "\n");
}

void roff_heading(FILE *file, const char *macro, const char *title)
{
    fprintf(file, ".%s ", macro);
    part_write(file, "\"", title, "\"\n");
}

void roff_text(FILE *file, const char *text)
{
    bool is_verbatim = false;
    fputs(".PP\n", file);
    for (size_t size; *text != '\0'; text += size + (text[size] == '\n')) {
        size = strcspn(text, "\n");
        if (is_verbatim != (text[0] == ' '))
            fputs(is_verbatim ? ".fi\n" : ".nf\n", file);
        is_verbatim = text[0] == ' ';
        escaped_write(file, text, size);
        fputs(size > 0 ? "\n" : ".PP\n", file);
    }
    if (is_verbatim)
        fputs(".fi\n", file);
}

void roff_command(FILE *file, const char *line)
{
    part_write(file, ".PP\n\\fB", line, "\\fR\n");
}

void roff_item(FILE *file, const char *term, const char *argument, const char *description)
{
    part_write(file, ".TP\n\\fB", term, "\\fR");
    for (const char *at = argument; at != NULL && *at != '\0';) {
        const size_t size = strcspn(at, "|") + (strchr(at, '|') != NULL);
        fputs(at == argument ? " \\fI" : "\\:\\fI", file); /* a long list may break */
        escaped_write(file, at, size);
        fputs("\\fR", file);
        at += size;
    }
    part_write(file, "\n", description, "\n");
}

void roff_end(FILE *file, const char *pages)
{
    roff_heading(file, "SH", "SEE ALSO");
    roff_text(file, pages);
    roff_text(file, "The manual starts at /usr/share/doc/pawl/README.md.");
}
