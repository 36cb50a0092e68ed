/* The end of a program that is not waited for any longer: any thread may ask for it, the one that
 * attends to the program brings it about. First SIGTERM to its process group, and SIGKILL when it
 * still runs ENDING_KILL_MS later. */
#ifndef PAWL_CLI_ENDING_H
#define PAWL_CLI_ENDING_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

enum { ENDING_KILL_MS = 5000 };

struct ending {
    int fd; /* readable when at_ms has changed */
    _Atomic uint64_t at_ms;
    int signal; /* the last one sent; 0: none */
};

/* False: no descriptor is left. */
bool ending_open(struct ending *ending);
void ending_close(struct ending *ending);
uint64_t ending_now_ms(void); /* monotonic */
/* Not to run past at_ms; an earlier wish holds. */
void ending_ask(struct ending *ending, uint64_t at_ms);
/* Of what is no program: milliseconds until it has to end, UINT64_MAX: never. Reads the descriptor
 * empty. */
uint64_t ending_left_ms(struct ending *ending);
/* Send what is due; milliseconds until something may be, -1: nothing will. */
int ending_look(struct ending *ending, pid_t pid);

#endif
