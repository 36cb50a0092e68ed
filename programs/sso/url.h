/* Checks and builds URLs. Pure. */
#ifndef PAWL_SSO_URL_H
#define PAWL_SSO_URL_H

#include "programs/common/transfer/url.h"

/* Returns true for https, and for http to a loopback address. The URL has no user or fragment. */
bool url_is_protected(const char *url);
/* Returns true for an http or https URL that ends with exactly this path. */
bool url_has_path(const char *url, const char *path);

/* Appends NAME=VALUE, after an ampersand unless `form` is empty. */
void form_append(struct buffer *form, const char *name, struct bytes value);

#endif
