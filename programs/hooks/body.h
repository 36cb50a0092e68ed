/* The body of a verified delivery as a value, in the format of its path. */
#ifndef PAWL_HOOKS_BODY_H
#define PAWL_HOOKS_BODY_H

#include "programs/hooks/config.h"

/* A zeroed one is empty. */
struct body {
    struct buffer data, rounded; /* as in struct rule_input */
    bool is_multipart;
    bool is_unstored;   /* the error is one of the file store, and not of the body */
    bool is_compressed; /* that is the cause of the error */
};

/* Returns true if reading the body can wait for the file store. It then needs little memory. */
bool body_can_have_files(const struct endpoint *endpoint, const struct post *post);
/* Stores the body's files in the namespace. Call body_done whatever the result. */
MUST_USE enum pawl_error body_read(const char *namespace_name, const struct endpoint *endpoint,
                                   const struct post *post, struct body *body,
                                   struct pawl_diag *diag);
void body_done(struct body *body);

#endif
