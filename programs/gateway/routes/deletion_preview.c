#include "programs/gateway/routes/deletion_preview.h"

#include "programs/common/admin/file_search.h"
#include "proto/value/counted.h"
#include "proto/value/value_merge.h"

struct preview {
    struct bytes result;
    struct file_search search;
};

static void reply_with_files(struct request *request, struct preview *preview)
{
    struct buffer added = {0}, reply = {0};
    const struct counted map = counted_map(&added);
    pack_text(&added, "files");
    file_search_pack(&preview->search, &added);
    counted_close(map);

    reply.is_failed = added.is_failed;
    if (!added.is_failed)
        (void)value_map_merge(preview->result, buffer_bytes(&added), true, &reply);
    buffer_done(&added);
    request_reply_take(request, 200, &reply);
}

static void on_searched(struct request *request, struct pawl_answer *answer)
{
    struct preview *preview = request->state;
    struct file_search *search = &preview->search;

    if (file_search_take(search, pawl_answer_error(answer), answer, &request->diag) != PAWL_OK)
        request_reply(request, 200, preview->result); /* the dry run itself has succeeded */
    else if (search->stage == FILE_SEARCH_DONE)
        reply_with_files(request, preview);
    else
        REQUEST_CALL(request, on_searched, file_search_ask, search);
}

static void preview_end(struct request *request)
{
    struct preview *preview = request->state;
    file_search_done(&preview->search);
}

void deletion_preview_relay(struct request *request, struct pawl_answer *answer)
{
    if (request_relay_error(request, answer))
        return;
    struct preview *preview = route_state(request, sizeof *preview);
    if (preview == NULL)
        return;

    request_on_end(request, preview_end);
    preview->result = request_keep(request, answer_value(answer));
    preview->search.namespace_name = request->namespace_name;
    preview->search.run = request_member_text(request, preview->result, "run");
    preview->search.includes_children = request_flag(request, "children");
    if (preview->search.run == NULL)
        request_relay(request, answer);
    else
        REQUEST_CALL(request, on_searched, file_search_ask, &preview->search);
}
