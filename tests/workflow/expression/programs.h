/* Random jq programs from a small grammar. */
#ifndef PAWL_TESTS_WORKFLOW_EXPRESSION_PROGRAMS_H
#define PAWL_TESTS_WORKFLOW_EXPRESSION_PROGRAMS_H

#include <stddef.h>
#include <stdint.h>

enum { PROGRAM_BYTES = 2048 };

struct generator {
    uint64_t seed;
    char text[PROGRAM_BYTES];
    size_t size;
    int variable_count;
};

/* The JSON text that the programs are meant to read. */
extern const char program_input[];

/* Writes the program of a seed into `text`. */
void program_generate(uint64_t seed, struct generator *generator);

#endif
