#include "programs/cli/erasure/of_archive.h"

#include <stdio.h>

#include "client/lib/receipts.h"
#include "programs/cli/archive/erasure.h"
#include "programs/cli/erasure/near_misses.h"
#include "programs/common/resources/document.h"
#include "proto/value/counted.h"

enum stage { STAGE_UNCHANGED, STAGE_CHANGING };

struct deletion {
    const struct arguments *arguments;
    bool erases; /* false for a dry run, and without --yes */
    enum stage stage;
    struct session session; /* open only if it erases */
    struct census census;
    struct remains remains;
};

/* ---- erasing ---- */

static enum pawl_error erase(struct deletion *deletion)
{
    struct session *session = &deletion->session;
    struct census *census = &deletion->census;
    const struct archive_erasure record = {.namespace_name = census->space,
                                           .query = census->text,
                                           .includes_children = census->includes_children,
                                           .reason = deletion->arguments->values[OPTION_REASON]};

    /* The record comes first, so that a kill leaves no change without one. */
    TRY(archive_erasure_record_ask(session->pawl, &record, &session->answer, &session->diag));
    deletion->stage = STAGE_CHANGING;
    for (size_t i = 0; i < census->folder_count; i++)
        TRY(erasure_apply(&census->folders[i], &census->surveys[i], &session->diag));
    return PAWL_OK;
}

/* ---- what remains ---- */

static void orphans_find(struct deletion *deletion)
{
    const struct census *census = &deletion->census;
    struct remains *remains = &deletion->remains;
    char run[37];
    id128_format(census->stranded, run);

    if (census->orphan_count > 0)
        remains_add(remains, remains_batch_command(remains, census->path, census->text, true),
                    "archived child workflows would remain");
    if (census->stranded_count > 0)
        remains_add(
            remains, remains_run_command(remains, "delete", bytes_string(run), " --children"),
            "%zu child workflow(s) of the archived runs are in the cluster; delete them first",
            census->stranded_count);
}

static void other_matches_find(struct deletion *deletion)
{
    const struct census *census = &deletion->census;
    struct remains *remains = &deletion->remains;
    near_misses_find(remains, census->text, census,
                     census->run_count + census->live_match_count > 0);
    if (census->live_match_count > 0)
        remains_add(remains,
                    remains_batch_command(remains, NULL, census->text, census->includes_children),
                    "%zu matching workflow(s) remain in the cluster", census->live_match_count);
}

/* ---- the report ---- */

static void files_pack(const struct deletion *deletion, bool are_shared, struct buffer *out)
{
    const struct counted files = counted_array(out);
    for (size_t i = 0; i < deletion->census.folder_count; i++) {
        struct bytes key;
        bool is_shared;
        for (size_t at = 0; survey_next_file(&deletion->census.surveys[i], &at, &key, &is_shared);)
            if (is_shared == are_shared)
                pack_string(out, key);
    }
    counted_close(files);
}

static void files_print(struct bytes files, const char *title, const char *prefix)
{
    struct bytes file, key;
    EACH_ELEMENT (file, files) {
        if (title != NULL)
            puts(title);
        title = NULL;
        if (value_string(file, &key))
            printf("%s %.*s\n", prefix, (int)key.size, (const char *)key.data);
    }
}

static void report_print(const struct deletion *deletion, struct bytes report)
{
    const bool is_dry = deletion->arguments->values[OPTION_DRY_RUN] != NULL;
    if (deletion->erases)
        printf("%zu workflow(s) of namespace \"%s\" erased from the archive\n",
               deletion->census.run_count, deletion->census.space);
    else
        printf("%zu matching workflow(s) of namespace \"%s\" in the archive; nothing was "
               "changed%s\n",
               deletion->census.run_count, deletion->census.space,
               is_dry ? "" : "; add --yes to erase them");
    if (deletion->census.fragment_count > 0)
        printf("the erasure includes %zu fragment(s) of runs that were deleted during archiving\n",
               deletion->census.fragment_count);

    files_print(value_member(report, "files"),
                "the erasure includes the archive's copies of these files; the file store keeps "
                "them until a sweep or pawl file rm:",
                "file");
    files_print(value_member(report, "sharedFiles"),
                "these files stay, because other archived workflows need them:", "shared");
}

static void report(const struct deletion *deletion)
{
    struct buffer out = {.limit = SIZE_MAX / 2};
    const struct counted members = counted_map(&out);
    pack_pair_string(&out, "namespace", bytes_string(deletion->census.space));
    pack_text(&out, "erased");
    pack_bool(&out, deletion->erases);
    pack_pair_unsigned(&out, "count", deletion->census.run_count);
    pack_pair_unsigned(&out, "fragmentCount", deletion->census.fragment_count);
    pack_text(&out, "files");
    files_pack(deletion, false, &out);
    pack_text(&out, "sharedFiles");
    files_pack(deletion, true, &out);
    counted_close(members);
    memory_require(!out.is_failed);

    if (wants_json(deletion->arguments))
        json_print(buffer_bytes(&out));
    else
        report_print(deletion, buffer_bytes(&out));
    buffer_done(&out);
}

/* ---- the command ---- */

static enum pawl_error arguments_read(struct deletion *deletion, struct pawl_diag *diag)
{
    static const enum option of_cluster[] = {OPTION_IDS,  OPTION_KEYS,    OPTION_EVALUATE,
                                             OPTION_RATE, OPTION_REQUEST, OPTION_COUNT};
    const char *const *values = deletion->arguments->values;
    TRY(options_refuse(deletion->arguments, of_cluster, "a deletion from an archive", diag));

    deletion->erases = values[OPTION_YES] != NULL && values[OPTION_DRY_RUN] == NULL;
    deletion->census = (struct census){.path = values[OPTION_ARCHIVE],
                                       .space = bytes_string(values[OPTION_NAMESPACE]).size > 0
                                                    ? values[OPTION_NAMESPACE]
                                                    : "default",
                                       .text = values[OPTION_QUERY],
                                       .includes_children = values[OPTION_CHILDREN] != NULL,
                                       .locks = deletion->erases};
    return census_prepare(&deletion->census, diag);
}

static const char *hint_of(const struct deletion *deletion, enum pawl_error error)
{
    if (deletion->stage == STAGE_CHANGING)
        return "the erasure is incomplete, and all other runs are intact; repeat the command";
    if (error == PAWL_E_CORRUPT)
        return "nothing was erased; restore that file from a copy, or move it out of the archive";
    return error == PAWL_E_NOT_FOUND ? "nothing was erased; check --archive and -n"
                                     : "nothing was erased";
}

static enum exit_code deletion_run(struct deletion *deletion)
{
    const bool checks = remains_matter(deletion->arguments);
    struct session *session = &deletion->session;
    struct remains *remains = &deletion->remains;
    enum pawl_error error =
        remains_open(remains, deletion->arguments, checks ? session->pawl : NULL,
                     deletion->census.space, &session->diag);
    if (error == PAWL_OK)
        error = census_take(&deletion->census, remains->pawl, &session->diag);
    if (error == PAWL_OK && checks)
        orphans_find(deletion);

    const bool is_blocked = deletion->erases && remains->findings.count > 0;
    if (error == PAWL_OK && deletion->erases && !is_blocked)
        error = erase(deletion);

    /* Archiving must not wait for a reader of the report. */
    census_unlock(&deletion->census);
    if (error != PAWL_OK)
        return session_fail(session, error, hint_of(deletion, error));
    if (is_blocked)
        return remains_report(remains, false);

    if (checks)
        other_matches_find(deletion);
    report(deletion);
    if (deletion->erases)
        return remains_report(remains, true);

    remains_warn(remains);
    return deletion->arguments->values[OPTION_DRY_RUN] != NULL ? EXIT_OK : EXIT_USAGE;
}

enum exit_code archive_delete(const struct arguments *arguments)
{
    struct deletion deletion = {.arguments = arguments, .session.arguments = arguments};
    struct pawl_diag diag = {0};
    enum exit_code code = EXIT_OK;
    if (arguments_read(&deletion, &diag) != PAWL_OK) {
        (void)error_print(arguments, PAWL_E_INVALID, diag.text, NULL);
        code = EXIT_USAGE;
    }
    if (code == EXIT_OK && deletion.erases)
        code = session_open(&deletion.session, arguments);

    if (code == EXIT_OK) {
        code = deletion_run(&deletion);
        remains_close(&deletion.remains);
        if (deletion.erases)
            session_close(&deletion.session);
    }
    census_done(&deletion.census);
    return code;
}
