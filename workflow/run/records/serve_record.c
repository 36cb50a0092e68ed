/* CMD_SERVE_RECORD: compares and replaces the record of `pawl serve`. */
#include "proto/records/serve_record.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/records/record_row.h"

/* A repetition finds its own value and succeeds, so no request row is stored. */
enum pawl_error wf_serve_record(struct decide *decide)
{
    const struct msg_serve_record *given = &decide->command->serve_record;
    struct msg_serve_record record;
    TRY(wf_record_get(decide, META_SERVE_RECORD, &record));

    if (given->value.size > 0 && !bytes_equal(given->value, record.value)) {
        if (given->version != record.version)
            return diag_fail(&decide->decision->diag, PAWL_E_CONFLICT,
                             "another machine has changed the shared configuration record");
        record = (struct msg_serve_record){.version = record.version + 1, .value = given->value};
        TRY(wf_record_put(decide, META_SERVE_RECORD, &record));
    }

    const size_t begin = decide->scratch->size;
    pack_map(decide->scratch, 2);
    pack_pair_unsigned(decide->scratch, "version", record.version);
    pack_text(decide->scratch, "value");
    pack_value(decide->scratch, record.value);
    return wf_scratch_take(decide, begin, &decide->decision->answer);
}
