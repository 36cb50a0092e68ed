/* A connector that predates files would ignore the arguments for them, and send a wrong request.
 * The compiler therefore adds a secret of this name to such a step. That connector rejects the
 * name, and quotes it in its error; a later one does not look it up. */
#ifndef PAWL_PROTO_FILES_GUARD_H
#define PAWL_PROTO_FILES_GUARD_H

#define FILES_GUARD "this step uses files, so upgrade its connector"
/* The same for `store` and the other arguments that a connector of 0.5.0 would ignore. */
#define RESULTS_GUARD "this step needs pawl 0.6, so upgrade its connector"
/* The same for `sensitive`. A connector of 0.6.0 would record the whole response. */
#define SENSITIVE_GUARD "this step needs pawl 0.7, so upgrade its connector"

#endif
