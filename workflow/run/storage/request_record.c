#include "workflow/run/storage/request_record.h"

#include "proto/base/utf8.h"
#include "proto/value/counted.h"
#include "workflow/definition/clauses/request_form.h"
#include "workflow/run/decision/decision.h"

enum { CHANGES_BYTES_MAX = 16 << 10, OUTCOME_BYTES_MAX = 200, TITLE_BYTES_MAX = 200 };

static struct bytes field_get(struct bytes record, struct bytes name)
{
    const struct bytes value = value_map_part(record, name);
    return value.size > 0 ? value : value_null;
}

enum pawl_error wf_record_compare(struct decide *decide, struct bytes definition,
                                  struct bytes before, struct bytes after,
                                  struct bytes *changes_out)
{
    struct buffer *out = decide->scratch;
    struct request_form form;
    struct node_pair field;
    *changes_out = bytes_of(NULL, 0);
    if (bytes_equal(before, after) || !request_form_read(definition, &form))
        return PAWL_OK;

    before = value_map_part(before, form.record);
    after = value_map_part(after, form.record);
    if (before.size == 0 || after.size == 0) /* creating the record changes no field */
        return PAWL_OK;

    const struct counted changes = counted_map(out);
    for (struct node_pairs at = node_pairs_of(form.fields); node_pair_next(&at, &field);) {
        const struct bytes old = field_get(before, field.key), new = field_get(after, field.key);
        if (value_equal(old, new))
            continue;

        pack_string(out, field.key);
        const struct counted values = counted_map(out);
        if (out->size - changes.head + old.size + new.size <= CHANGES_BYTES_MAX) {
            pack_optional_value(out, "before", old);
            pack_optional_value(out, "after", new);
        }
        counted_close(values);
    }

    const uint32_t count = counted_close(changes);
    TRY(wf_scratch_take(decide, changes.head, changes_out));
    if (count == 0)
        *changes_out = bytes_of(NULL, 0);
    return PAWL_OK;
}

struct bytes wf_record_outcome(struct bytes definition, struct bytes output)
{
    struct request_form form;
    struct bytes element, name, text = {NULL, 0};
    if (!request_form_read(definition, &form))
        return text;

    struct node_elements at = node_elements_of(form.outcome);
    while (text.size == 0 && node_element_next(&at, &element) && value_string(element, &name))
        text = value_map_string(output, name);
    return utf8_cut(text, OUTCOME_BYTES_MAX);
}

enum pawl_error wf_record_title_input(struct decide *decide, struct bytes definition,
                                      struct bytes input, struct bytes context,
                                      struct bytes *input_out)
{
    struct buffer *out = decide->scratch;
    struct request_form form;
    struct node_pair field;
    (void)request_form_read(definition, &form);
    const struct bytes record = value_map_part(context, form.record);

    const struct counted map = counted_map(out);
    for (struct node_pairs at = node_pairs_of(form.fields); node_pair_next(&at, &field);) {
        pack_string(out, field.key);
        request_field_pack(out, field_get(record.size > 0 ? record : input, field.key),
                           field.value);
    }
    for (struct node_pairs at = node_pairs_of(input); node_pair_next(&at, &field);)
        if (value_map_part(form.fields, field.key).size == 0) {
            pack_string(out, field.key);
            pack_value(out, field.value);
        }
    counted_close(map);
    return wf_scratch_take(decide, map.head, input_out);
}

enum pawl_error wf_record_submission(struct decide *decide, struct bytes definition,
                                     struct bytes requester, struct bytes title,
                                     struct bytes *submission_out)
{
    struct request_form form;
    struct bytes text;
    (void)request_form_read(definition, &form);
    if (!value_string(title, &text) || text.size == 0)
        text = form.title;

    const size_t begin = decide->scratch->size;
    buffer_append(decide->scratch, requester.data, requester.size);
    buffer_append(decide->scratch, text.data, utf8_cut(text, TITLE_BYTES_MAX).size);
    return wf_scratch_take(decide, begin, submission_out);
}
