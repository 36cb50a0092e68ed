#include "node/backup/version.h"

#include "proto/messages/peer_messages.h"

/* Only the scalars of the result are valid. They are zero if no configuration is stored. */
static enum pawl_error configuration_read(const struct rows_port *rows, uint32_t partition,
                                          struct msg_configuration *configuration_out)
{
    *configuration_out = (struct msg_configuration){.level = 0};
    struct arena arena = {0};
    struct rows_snapshot *snapshot;
    struct bytes row;
    TRY(rows->snapshot_open(rows->self, partition, &snapshot));
    enum pawl_error error =
        rows->get(rows->self, snapshot, TABLE_META, BYTES_LITERAL(CONFIGURATION_KEY), &row);
    if (error == PAWL_OK)
        error = codec_decode(&schema_configuration, row, &arena, configuration_out, NULL);
    rows->snapshot_close(rows->self, snapshot);
    arena_done(&arena);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

enum pawl_error stored_version_read(const struct rows_port *rows, uint32_t partition,
                                    uint32_t *version_out)
{
    struct msg_configuration configuration;
    const enum pawl_error error = configuration_read(rows, partition, &configuration);
    *version_out = configuration.level;
    return error;
}

enum pawl_error stored_pause_read(const struct rows_port *rows, bool *is_paused_out)
{
    struct msg_configuration configuration;
    const enum pawl_error error = configuration_read(rows, 0, &configuration);
    *is_paused_out = configuration.is_paused;
    return error;
}
