/* Connection lines from any bytes: refused in words, or read to something that is written and
 * read again the same. */
#include <assert.h>
#include <stddef.h>
#include <stdint.h>

#include "client/lib/connection_line.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct connection_line line, again;
    struct pawl_diag diag = {0};
    char text[CONNECTION_LINE_BYTES];
    if (connection_line_read(bytes_of(data, size), &line, &diag) != PAWL_OK) {
        assert(diag.text[0] != '\0');
        return 0;
    }
    connection_line_write(&line, text);
    const enum pawl_error error = connection_line_read(bytes_string(text), &again, NULL);
    assert(error == PAWL_OK && memcmp(&line, &again, sizeof line) == 0);
    return 0;
}
