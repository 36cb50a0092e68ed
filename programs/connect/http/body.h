/* Encodes a value as the body of a request, according to its media type. */
#ifndef PAWL_CONNECT_BODY_H
#define PAWL_CONNECT_BODY_H

#include "programs/connect/http/request.h"

/* Sets the body. The media type is the request's Content-Type; without one, a string is sent as
 * text/plain and any other value as JSON; binary.h describes the values that stand for bytes. Fails
 * the call if the type cannot represent the value.
 *
 * `fields` is empty for `call: http`. For an OpenAPI operation it maps the name of a form field to
 * its options: those of style_append, `contentType`, and `isFile`. */
MUST_USE enum pawl_error body_set(struct call *call, struct request *request, struct bytes value,
                                  struct bytes fields);
/* Adds the step's argument `file` as the body, or its `files` as fields of a multipart form. Call
 * this after the step's headers are added, and before body_set adds the form's other fields or
 * embeds files. */
MUST_USE enum pawl_error body_attach_files(struct call *call, struct request *request);

#endif
