#include "workflow/run/arguments/argument_check.h"

#include <assert.h>

#include "proto/messages/peer_messages.h"
#include "proto/reasons/argument_notes.h"
#include "proto/value/counted.h"
#include "workflow/definition/calls/flaws.h"
#include "workflow/definition/calls/reads.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/arguments/lost_keys.h"
#include "workflow/run/arguments/rendering.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/warnings/warning.h"
#include "workflow/run/warnings/watch.h"

enum {
    SCANNED_MEMBERS_MAX = 64
}; /* of a map that are looked at, which bounds the work for one step */

struct check {
    struct decide *decide;
    struct computed_arguments computed;
    enum empty_segment segment; /* as from empty_segment_of */
    bool is_write, is_delete;
    bool is_operation; /* of an OpenAPI document, whose method only the connector knows */
};

static const struct flaw *flaw_find(const struct check *check, enum flaw_site site,
                                    struct bytes name)
{
    const struct list *flaws = &check->computed.flaws.list;
    const struct flaw *flaw = flaws->elements;

    for (size_t i = 0; i < flaws->count; i++)
        if (flaw[i].site == site && flaw[i].kind != FLAW_RESERVED &&
            bytes_equal(flaw[i].name, name))
            return &flaw[i];
    return NULL;
}

/* ---- the flaws that only the result shows ---- */

/* Adds a flaw of a whole string, unless one of its parts has been blamed. */
static enum pawl_error flaw_infer(struct check *check, const struct template *template,
                                  struct flaw flaw)
{
    if (flaw_find(check, flaw.site, flaw.name) != NULL)
        return PAWL_OK;

    flaw.expression = template != NULL && template->kind == TEMPLATE_EXPRESSION
                          ? flaw_expression_name(template->expression, check->decide->arena)
                          : flaw.name;
    return flaw_add(check->decide->arena, &check->computed.flaws.list, flaw);
}

static struct bytes query_of(struct bytes uri)
{
    const size_t size = uri_without_query(uri).size;

    return bytes_of(uri.data + size, uri.size - size);
}

/* An empty parameter can be a flag, as in POST ?uploads=, so only a DELETE doubts one whose origin
 * is not known. */
static bool has_empty_parameter(struct bytes query)
{
    return query.size > 0 &&
           (query.data[query.size - 1] == '=' || memmem(query.data, query.size, "=&", 2) != NULL);
}

static enum pawl_error uri_scan(struct check *check, struct bytes name)
{
    const struct template *template = template_member(check->computed.with, name);
    struct bytes value = value_map_part(check->computed.value, name);
    if (value_kind_of(value) == VALUE_MAP) {
        template = template_member(template, BYTES_LITERAL("uri"));
        value = value_map_part(value, BYTES_LITERAL("uri"));
    }

    struct rendering uri;
    TRY(wf_rendering_make(check->decide, template, value, &uri));
    const struct rendering path = {uri_without_query(uri.outline), uri_without_query(uri.text)};
    const struct rendering query = {query_of(uri.outline), query_of(uri.text)};
    if (template != NULL && template->kind == TEMPLATE_VALUE)
        return PAWL_OK;
    if (check->is_delete && has_empty_parameter(query.text) && !has_empty_parameter(query.outline))
        TRY(flaw_infer(check, template, (struct flaw){FLAW_EMPTY, SITE_URL_QUERY, .name = name}));

    /* Words are a guess, which is needed only for a template whose parts are not known. */
    const bool needs_guess = template != NULL && !check->computed.flaws.is_observed;
    if (rendering_has_null_segment(path) || (needs_guess && rendering_has_null_word(path)))
        TRY(flaw_infer(check, template, (struct flaw){FLAW_NULL, SITE_PATH, .name = name}));
    if (needs_guess && rendering_has_null_word(query))
        TRY(flaw_infer(check, template, (struct flaw){FLAW_NULL, SITE_URL_QUERY, .name = name}));

    check->segment = empty_segment_of(uri);
    if (check->segment != EMPTY_SEGMENT_NONE &&
        (check->segment != EMPTY_SEGMENT_POSSIBLE || check->is_delete))
        TRY(flaw_infer(check, template, (struct flaw){FLAW_EMPTY, SITE_PATH, .name = name}));
    return PAWL_OK;
}

static enum pawl_error member_scan(struct check *check, enum flaw_site site,
                                   const struct template *map, struct bytes name,
                                   struct bytes value)
{
    const struct template *template = template_member(map, name);
    const bool is_literal = template != NULL && template->kind == TEMPLATE_VALUE;
    const bool is_observed = template != NULL && check->computed.flaws.is_observed;
    struct rendering rendering;
    if (is_literal)
        return PAWL_OK;
    TRY(wf_rendering_make(check->decide, template, value, &rendering));

    struct flaw flaw = {.site = (uint8_t)site, .name = name};
    if (value_kind_of(value) == VALUE_NULL || rendering.text.size == 0) {
        /* The author may have chosen to omit a header, as with `.key // null`. */
        const bool is_chosen =
            is_observed && site != SITE_QUERY && value_kind_of(value) != VALUE_ARRAY;
        flaw.kind = is_chosen ? 0 : FLAW_EMPTY;
        flaw.is_whole = true;
    } else if (rendering_has_null_word(rendering)) {
        flaw.kind = template != NULL && !is_observed ? FLAW_NULL : FLAW_NULL_WORD;
        flaw.has_other_value = true;
    }
    return flaw.kind != 0 ? flaw_infer(check, template != NULL ? template : map, flaw) : PAWL_OK;
}

static enum pawl_error members_scan(struct check *check, enum flaw_site site, const char *argument)
{
    const struct template *map = template_member(check->computed.with, bytes_string(argument));
    struct node_pairs pairs =
        node_pairs_of(value_map_part(check->computed.value, bytes_string(argument)));
    struct node_pair pair;

    for (size_t i = 0; i < SCANNED_MEMBERS_MAX && node_pair_next(&pairs, &pair); i++)
        TRY(member_scan(check, site, map, pair.key, pair.value));
    return PAWL_OK;
}

static enum pawl_error result_scan(struct check *check, struct bytes type)
{
    const struct bytes arguments = check->computed.value, key = BYTES_LITERAL(BUSINESS_KEY);
    const struct bytes method = value_map_string(arguments, BYTES_LITERAL("method"));
    check->is_write = !step_is_read(type, arguments);

    if (!step_is_request(type)) {
        const struct bytes value = value_map_part(arguments, key);
        return value.size > 0 ? member_scan(check, SITE_HEADER, check->computed.with, key, value)
                              : PAWL_OK;
    }

    check->is_delete = word_is(method, "delete");
    check->is_operation = method.size == 0;
    TRY(uri_scan(check, bytes_equal(type, BYTES_LITERAL("http")) ? BYTES_LITERAL("endpoint")
                                                                 : BYTES_LITERAL("path")));
    TRY(members_scan(check, SITE_QUERY, "query"));
    TRY(members_scan(check, SITE_HEADER, "headers"));
    return members_scan(check, SITE_PARAMETER, "parameters");
}

/* ---- consequences ---- */

static bool deletes_collection(const struct check *check)
{
    return check->is_delete && check->segment == EMPTY_SEGMENT_LAST;
}

static bool has_empty_segment(const struct check *check)
{
    return check->segment == EMPTY_SEGMENT_INNER || check->segment == EMPTY_SEGMENT_LAST;
}

/* Returns whether the header would be sent without any value that tells requests apart. */
static bool is_bare_key(const struct check *check, const struct flaw *flaw)
{
    return check->is_write && check->computed.with != NULL && !flaw->has_other_value &&
           wf_key_value(check->computed.value, flaw).size > 0;
}

/* The check of the result is DOUBT_NONE if the flaw is harmless, or if the connector rejects it. */
static struct doubt doubt_of(const struct check *check, const struct flaw *flaw)
{
    const bool is_in_path = flaw->site == SITE_PATH && flaw->kind != FLAW_RESERVED;
    if ((is_in_path && deletes_collection(check)) ||
        (flaw_is_of_key(flaw) && is_bare_key(check, flaw)))
        return (struct doubt){.check = DOUBT_NONE};
    if (is_in_path && flaw->kind == FLAW_EMPTY && has_empty_segment(check))
        return flaw_doubt(flaw, true); /* even a read would get another resource */

    /* An operation may be a read, but no request means a null inside a text. */
    const bool is_joined_null = flaw->kind == FLAW_NULL && !flaw->is_whole;
    return flaw_doubt(flaw, check->is_write &&
                                (!check->is_operation || flaw_is_of_key(flaw) || is_joined_null));
}

static enum pawl_error doubts_raise(const struct check *check, struct run *run)
{
    const struct flaw *flaw = check->computed.flaws.list.elements;

    for (size_t i = 0; i < check->computed.flaws.list.count; i++) {
        const struct doubt doubt = doubt_of(check, &flaw[i]);
        if (doubt.check != DOUBT_NONE)
            TRY(wf_doubt_raise(check->decide, run, check->computed.task, doubt));
    }
    return PAWL_OK;
}

/* Only the connector knows whether an operation writes, and where it sends a parameter. It may
 * warn of one that is null in the data, if that is new in this run. */
static enum pawl_error omissions_claim(struct check *check, struct run *run, bool *is_due_out)
{
    const struct flaw *flaw = check->computed.flaws.list.elements;

    for (size_t i = 0; check->is_operation && i < check->computed.flaws.list.count; i++) {
        bool is_new = false;
        if (flaw[i].is_whole && !flaw[i].is_marked && !flaw[i].is_absent)
            TRY(wf_warning_claim(check->decide, run, check->computed.task, ACCEPT_MISSING_VALUE,
                                 flaw[i].name, &is_new));
        *is_due_out |= is_new;
    }
    return PAWL_OK;
}

static void bare_keys_pack(const struct check *check, struct buffer *out)
{
    const struct flaw *flaw = check->computed.flaws.list.elements;
    const size_t begin = out->size;
    pack_text(out, NOTE_MISSING_KEYS);
    const struct counted list = counted_array(out);

    for (size_t i = 0; i < check->computed.flaws.list.count; i++)
        if (is_bare_key(check, &flaw[i])) {
            pack_string(out, flaw[i].name);
            pack_string(out, flaw[i].expression);
        }
    if (counted_close(list) == 0)
        out->size = begin;
}

static enum pawl_error notes_make(struct check *check, struct run *run, struct step_row *step)
{
    struct decide *decide = check->decide;
    const size_t begin = decide->scratch->size;
    const struct counted notes = counted_map(decide->scratch);
    enum pawl_error error = PAWL_OK;

    bare_keys_pack(check, decide->scratch);
    if (decide->context->level < LEVEL_DOUBTS)
        error = wf_lost_keys_find(decide, run, check->computed, step, decide->scratch);

    if (error == PAWL_OK && counted_close(notes) > 0)
        return wf_scratch_take(decide, begin, &step->argument_notes);
    decide->scratch->size = begin;
    return error;
}

enum pawl_error wf_arguments_check(struct decide *decide, struct run *run,
                                   struct computed_arguments computed, struct step_row *step)
{
    struct check check = {.decide = decide, .computed = computed};
    bool may_connector_warn = false;
    assert(step->argument_notes.size == 0);
    if (!step_is_for_connector(step->type, computed.value))
        return PAWL_OK;

    TRY(result_scan(&check, step->type));
    TRY(doubts_raise(&check, run));
    TRY(omissions_claim(&check, run, &may_connector_warn));
    if (step_is_request(step->type) && !may_connector_warn)
        step->empty_segment =
            deletes_collection(&check) ? EMPTY_SEGMENT_LAST : EMPTY_SEGMENT_ACCEPTED;
    return check.is_write && computed.with != NULL ? notes_make(&check, run, step) : PAWL_OK;
}

enum pawl_error wf_arguments_lack_value(struct decide *decide, const struct run *run,
                                        struct computed_arguments computed, struct bytes type,
                                        bool *is_lacking_out)
{
    struct check check = {.decide = decide, .computed = computed};
    *is_lacking_out = false;
    if (!step_is_for_connector(type, computed.value))
        return PAWL_OK;
    TRY(result_scan(&check, type));

    const struct flaw *flaw = check.computed.flaws.list.elements;
    const bool is_accepted = task_accepts(run->definition, computed.task, ACCEPT_MISSING_VALUE);
    *is_lacking_out =
        deletes_collection(&check) || (!is_accepted && check.segment != EMPTY_SEGMENT_NONE);
    for (size_t i = 0; i < check.computed.flaws.list.count; i++)
        *is_lacking_out |= (check.is_write && flaw_is_of_key(&flaw[i])) ||
                           (!is_accepted && doubt_of(&check, &flaw[i]).check != DOUBT_NONE);
    return PAWL_OK;
}
