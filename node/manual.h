/* The man page of pawld, generated from the table of settings. */
#ifndef PAWL_NODE_MANUAL_H
#define PAWL_NODE_MANUAL_H

#include <stdio.h>

void manual_print(FILE *file);

#endif
