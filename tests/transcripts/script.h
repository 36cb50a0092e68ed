/* Transcripts in which one line stands for many cases.
 *
 *   let NAME TEXT     defines a macro for the rest of the file; %1 to %9 are its arguments
 *   VERB A => B       is a case with two fields; NAME or NAME(x; y) uses a macro
 *   = RESULT          follows each case, and is the result of all its variants
 *   =3 RESULT         unless the result changes, here from the third variant on
 *
 * ANY(a; b; c) stands for the list "a, b, c" in each rotation, so that the deciding element is
 * first, in the middle and last. EACH(a; b) stands for each of its arguments. */
#ifndef PAWL_TESTS_TRANSCRIPTS_SCRIPT_H
#define PAWL_TESTS_TRANSCRIPTS_SCRIPT_H

#include <stdbool.h>
#include <stdio.h>

enum { CASE_FIELDS_MAX = 24 };

/* Prints the result of one variant, without a last newline. Missing fields are empty. */
typedef void (*variant_run)(const char *verb, char *const *fields, FILE *out);

void script_play(const char *text, variant_run run, FILE *out);

#endif
