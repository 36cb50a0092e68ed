#include "programs/connect/model/finish.h"

#include "programs/common/resources/document.h"

/* Servers have many words for an incomplete answer, so only those for a complete one count. */
bool finish_is_complete(struct bytes reason)
{
    for (const char *const *word =
             NAMES("", "stop", "tool_calls", "eos", "eos_token", "end_turn", "stop_sequence");
         *word != NULL; word++)
        if (bytes_equal(reason, bytes_string(*word)))
            return true;
    return false;
}
