/* Writes manual pages with the man macros. All texts are plain, and are escaped here. */
#ifndef PAWL_RUNTIME_ROFF_H
#define PAWL_RUNTIME_ROFF_H

#include <stdio.h>

/* Writes the title and the NAME section. */
void roff_begin(FILE *file, const char *name, int section, const char *summary);
/* macro: "SH" for a section, "SS" for a subsection. */
void roff_heading(FILE *file, const char *macro, const char *title);
/* Empty lines separate paragraphs. Lines that start with a space keep their layout. */
void roff_text(FILE *file, const char *text);
/* A line of a synopsis or an example. */
void roff_command(FILE *file, const char *line);
/* A term in bold, its argument (may be NULL) in italics, and an indented description. */
void roff_item(FILE *file, const char *term, const char *argument, const char *description);
/* Writes the section SEE ALSO. `pages` is a list such as "pawl(1), pawld(8)". */
void roff_end(FILE *file, const char *pages);

#endif
