/* The `kafka` section of a mapping: librdkafka's configuration properties. */
#ifndef PAWL_KAFKA_SETTINGS_H
#define PAWL_KAFKA_SETTINGS_H

#include "programs/common/resources/document.h"

struct setting {
    const char *name, *value;
    bool is_secret;
};

struct settings {
    struct setting *at;
    size_t count;
};

/* Reads the section, with the files and variables that it names, and has librdkafka check each
 * property. An error never contains a secret. */
MUST_USE enum pawl_error settings_read(const struct document *document, struct bytes node,
                                       struct settings *settings_out);
/* Appends `text` and a NUL, with "***" in place of each secret. */
void settings_mask(const struct settings *settings, const char *text, struct buffer *out);

#endif
