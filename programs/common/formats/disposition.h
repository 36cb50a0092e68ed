/* The parameters of a Content-Disposition header, in a request, a response or a part. Pure. */
#ifndef PAWL_FORMATS_DISPOSITION_H
#define PAWL_FORMATS_DISPOSITION_H

#include "proto/base/bytes.h"

/* Returns the value without its quotes. Its `data` is NULL if the parameter is absent. */
struct bytes disposition_parameter(struct bytes header, const char *name);
/* Appends a value in UTF-8. It has encoded words (RFC 2047), as .NET writes them, or is in UTF-8 or
 * in `charset`, which may be empty. Returns false if it is none of these. */
bool disposition_decode(struct bytes value, struct bytes charset, struct buffer *out);
/* Appends `filename*` (RFC 8187), or else `filename`, which remains as it is if it cannot be
 * decoded. */
void disposition_file_name(struct bytes header, struct bytes charset, struct buffer *out);

#endif
