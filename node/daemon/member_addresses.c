#include "node/daemon/member_addresses.h"

#include "node/host/say.h"
#include "proto/messages/address.h"

void member_addresses_publish(const struct data_dir *dir, const struct msg_member *members,
                              size_t count)
{
    struct buffer text = {0}, stored = {0};
    struct pawl_diag diag = {.text = ""};
    if (count == 0)
        return;
    for (size_t i = 0; i < count; i++) {
        buffer_append(&text, members[i].client_address.data, members[i].client_address.size);
        buffer_append(&text, i + 1 < count ? "," : "\n", 1);
    }
    const bool is_current =
        text.data != NULL && data_dir_read(dir, MEMBER_ADDRESSES_FILE, &stored, NULL) == PAWL_OK &&
        stored.data != NULL && bytes_equal(buffer_bytes(&stored), buffer_bytes(&text));
    if (!is_current && !text.is_failed &&
        data_dir_write(dir, MEMBER_ADDRESSES_FILE, buffer_bytes(&text), &diag) != PAWL_OK)
        say(SAY_WARNING, "cannot update the list of member addresses", "detail=\"%s\"", diag.text);
    buffer_done(&text);
    buffer_done(&stored);
}
