/* Lets a process test plant a defect in the engine. It does nothing without PAWL_FAILPOINTS.
 *
 * The environment variable PAWL_PLANTED_DEFECT names a file. While that file contains the line
 * "SITE ACTION TEXT", the engine fails whenever it reaches SITE (workflow/rows/planted.h) with a
 * subject that contains TEXT. ACTION is assert, abort, segv or overflow (of the stack).
 */
#ifndef PAWL_NODE_DAEMON_PLANTED_DEFECTS_H
#define PAWL_NODE_DAEMON_PLANTED_DEFECTS_H

/* Call it before other threads start. */
void planted_defects_enable(void);

#endif
