/* Sites at which a test can plant a defect in the engine, to check that a node contains it.
 *
 * The sites exist only in builds with PAWL_FAILPOINTS. The engine stays pure: it passes the site
 * and a subject to a hook, which the test owns and which either returns or fails.
 */
#ifndef PAWL_WORKFLOW_ROWS_PLANTED_H
#define PAWL_WORKFLOW_ROWS_PLANTED_H

#include "proto/base/bytes.h"

#ifdef PAWL_FAILPOINTS
/* NULL if nothing is planted. Set it before other threads use an engine. */
extern void (*wf_planted_hook)(const char *site, struct bytes subject);
#define WF_PLANTED(site, subject)                                                                  \
    (wf_planted_hook != NULL ? wf_planted_hook((site), (subject)) : (void)0)
#else
#define WF_PLANTED(site, subject) ((void)0)
#endif

#endif
