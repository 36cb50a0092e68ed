#include "proto/messages/peer_messages.h"

#include "proto/base/limits.h"
#include "proto/codec/codec_loops.h"
#include "proto/messages/client_messages.h"
#include "proto/messages/key_text.h"

static const struct field peer_hello_fields[] = {
    FIELD(struct msg_peer_hello, version_min, 1, FIELD_U32, .is_required = true,
          .meaning = "oldest protocol version spoken"),
    FIELD(struct msg_peer_hello, version_max, 2, FIELD_U32, .is_required = true,
          .meaning = "newest protocol version spoken"),
    FIELD(struct msg_peer_hello, cluster, 3, FIELD_ID, .meaning = "absent: not bootstrapped"),
    FIELD(struct msg_peer_hello, from, 4, FIELD_U64, .meaning = "node id of the sender"),
    FIELD(struct msg_peer_hello, to, 5, FIELD_U64, .meaning = "node id it means to reach"),
    FIELD(struct msg_peer_hello, name, 6, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "node name"),
    FIELD(struct msg_peer_hello, peer_address, 7, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "host:port where nodes reach the sender now"),
    FIELD(struct msg_peer_hello, client_address, 8, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "host:port where clients reach the sender now"),
    FIELD(struct msg_peer_hello, process, 9, FIELD_ID, .meaning = "drawn at each start"),
    FIELD(struct msg_peer_hello, error, 10, FIELD_U32,
          .meaning = "not 0: the other side's hello is refused, and why"),
    FIELD(struct msg_peer_hello, is_elsewhere, 11, FIELD_BOOL,
          .meaning = "the sender's configuration has it at another address"),
    FIELD(struct msg_peer_hello, knows, 12, FIELD_U64,
          .meaning = "index of the sender's configuration, and one more"),
    FIELD(struct msg_peer_hello, contacts, 13, FIELD_STRING, .is_list = true, .max = MEMBERS_MAX,
          .meaning = "where members are that have moved"),
    FIELD(struct msg_peer_hello, is_answering, 14, FIELD_BOOL,
          .meaning = "the sender lets whoever speaks to it know that it is heard"),
    FIELD(struct msg_peer_hello, members, 15, FIELD_MESSAGE, .is_list = true, .max = MEMBERS_MAX,
          .schema = &schema_member, .meaning = "who belongs, as the sender's configuration has it"),
};
const struct schema schema_peer_hello =
    SCHEMA("peer-hello", struct msg_peer_hello, peer_hello_fields);

static const struct field raft_fields[] = {
    FIELD(struct msg_raft, partition, 1, FIELD_U32, .meaning = "which partition"),
    FIELD(struct msg_raft, from, 2, FIELD_U64, .is_required = true,
          .meaning = "node id of the sender"),
    FIELD(struct msg_raft, to, 3, FIELD_U64, .is_required = true,
          .meaning = "node id of the receiver"),
    FIELD(struct msg_raft, kind, 4, FIELD_U8, .is_required = true,
          .meaning = "vote, append or a reply"),
    FIELD(struct msg_raft, term, 5, FIELD_U64, .meaning = "of the sender"),
    FIELD(struct msg_raft, previous_index, 6, FIELD_U64,
          .meaning = "entry before the first one sent"),
    FIELD(struct msg_raft, previous_term, 7, FIELD_U64, .meaning = "its term"),
    FIELD(struct msg_raft, commit_index, 8, FIELD_U64, .meaning = "of the leader"),
    FIELD(struct msg_raft, round, 9, FIELD_U64, .meaning = "read round, echoed"),
    FIELD(struct msg_raft, is_rejected, 10, FIELD_BOOL, .meaning = "in replies"),
    FIELD(struct msg_raft, match_index, 11, FIELD_U64,
          .meaning = "durable on the follower up to here"),
    FIELD(struct msg_raft, hint_index, 12, FIELD_U64, .meaning = "retry from here at most"),
    FIELD(struct msg_raft, hint_term, 13, FIELD_U64, .meaning = "the follower's term there"),
    FIELD(struct msg_raft, clock_us, 15, FIELD_U64, .meaning = "cluster clock, of a leader"),
    FIELD(struct msg_raft, wall_us, 16, FIELD_U64, .meaning = "wall clock of the sender"),
    FIELD(struct msg_raft, free_bytes, 17, FIELD_U64, .meaning = "free on the sender's disk"),
    FIELD(struct msg_raft, cut_index, 18, FIELD_U64,
          .meaning = "every member's store has everything up to here"),
    FIELD(struct msg_raft, is_withheld, 19, FIELD_BOOL,
          .meaning = "the sender's vote is withheld: it acknowledges nothing"),
    FIELD(struct msg_raft, flushed_index, 20, FIELD_U64,
          .meaning = "the sender's store has everything up to here"),
    FIELD(struct msg_raft, agreed_us, 21, FIELD_U64,
          .meaning = "what a quorum's wall clocks agree on, as a leader has heard"),
    FIELD(struct msg_raft, previous_check, 22, FIELD_U32,
          .meaning = "checksum of the entry before, as the sender has it"),
    FIELD(struct msg_raft, configuration_index, 23, FIELD_U64,
          .meaning = "votes: the sender knows who belongs as of this index"),
    FIELD(struct msg_raft, is_removed, 24, FIELD_BOOL,
          .meaning = "in replies to votes: the receiver does not belong"),
    FIELD(struct msg_raft, is_transfer, 25, FIELD_BOOL,
          .meaning = "vote: the leader asked the sender to campaign"),
    FIELD(struct msg_raft, takes_configurations, 26, FIELD_BOOL, .meaning = "always true"),
    FIELD(struct msg_raft, is_unfit, 27, FIELD_BOOL,
          .meaning = "the sender had better not lead: its disk, or somebody, says so"),
    FIELD(struct msg_raft, is_filling, 28, FIELD_BOOL,
          .meaning = "the receiver has to be filled with pages"),
    FIELD(struct msg_raft, level, 30, FIELD_U32, .meaning = "what the sender understands"),
    FIELD(struct msg_raft, level_max, 31, FIELD_U32, .meaning = "the sender's max-cluster-version"),
    FIELD(struct msg_raft, is_drained, 32, FIELD_BOOL, .meaning = "the sender is drained"),
    FIELD(struct msg_raft, bounds, 33, FIELD_BINARY, .max = 1024,
          .meaning = "for each member, a committed entry that it has stored"),
    FIELD(struct msg_raft, voters_digest, 34, FIELD_U64,
          .meaning = "in replies to pre-votes: of the sender's voters"),
};
SCHEMA_LOOPS(raft)
const struct schema schema_raft = SCHEMA_LOOPED("raft", struct msg_raft, raft);

static const struct field piece_fields[] = {
    FIELD(struct msg_piece, partition, 1, FIELD_U32, .meaning = "which partition"),
    FIELD(struct msg_piece, flow, 2, FIELD_U64, .is_required = true, .meaning = "which flow"),
    FIELD(struct msg_piece, place, 3, FIELD_U64, .meaning = "of the first byte in the flow"),
    FIELD(struct msg_piece, data, 4, FIELD_BINARY, .meaning = "messages behind their sizes"),
    FIELD(struct msg_piece, is_of_pages, 5, FIELD_BOOL, .meaning = "pages; else raft messages"),
};
const struct schema schema_piece = SCHEMA("piece", struct msg_piece, piece_fields);

static const struct field piece_taken_fields[] = {
    FIELD(struct msg_piece_taken, partition, 1, FIELD_U32, .meaning = "which partition"),
    FIELD(struct msg_piece_taken, flow, 2, FIELD_U64, .is_required = true, .meaning = "which flow"),
    FIELD(struct msg_piece_taken, place, 3, FIELD_U64, .meaning = "all before it is taken"),
    FIELD(struct msg_piece_taken, is_unknown, 4, FIELD_BOOL,
          .meaning = "the flow's beginning was never heard"),
};
const struct schema schema_piece_taken =
    SCHEMA("piece-taken", struct msg_piece_taken, piece_taken_fields);

static const struct field sums_fields[] = {
    FIELD(struct msg_sums, partition, 1, FIELD_U32, .meaning = "which partition"),
    FIELD(struct msg_sums, index, 2, FIELD_U64, .is_required = true,
          .meaning = "the store has everything up to here, and nothing more"),
    FIELD(struct msg_sums, sums, 3, FIELD_BINARY, .max = 4096,
          .meaning = "count and sum of each table's rows"),
    FIELD(struct msg_sums, is_answer, 4, FIELD_BOOL,
          .meaning = "to a node that has told its own again"),
};
const struct schema schema_sums = SCHEMA("sums", struct msg_sums, sums_fields);

static const struct field survey_fields[] = {
    FIELD(struct msg_survey, partition, 1, FIELD_U32, .meaning = "which partition"),
    FIELD(struct msg_survey, number, 2, FIELD_U64, .is_required = true,
          .meaning = "which question"),
    FIELD(struct msg_survey, status, 3, FIELD_VALUE,
          .meaning = "how the sender is; absent: the question"),
};
const struct schema schema_survey = SCHEMA("survey", struct msg_survey, survey_fields);

static const struct field page_fields[] = {
    FIELD(struct msg_page, partition, 1, FIELD_U32, .meaning = "which partition"),
    FIELD(struct msg_page, number, 2, FIELD_U64, .is_required = true, .meaning = "which page"),
    FIELD(struct msg_page, first_index, 3, FIELD_U64, .meaning = "as of which the first page is"),
    FIELD(struct msg_page, first_term, 4, FIELD_U64, .meaning = "the term of that entry"),
    FIELD(struct msg_page, first_clock_us, 5, FIELD_U64, .meaning = "the cluster's clock then"),
    FIELD(struct msg_page, newest_index, 6, FIELD_U64, .meaning = "as of which the last page is"),
    FIELD(struct msg_page, table, 7, FIELD_U8, .meaning = "where the walk goes on"),
    FIELD(struct msg_page, key, 8, FIELD_BINARY, .max = ROW_KEY_BYTES_MAX + 1,
          .meaning = "where in the table"),
    FIELD(struct msg_page, is_over, 9, FIELD_BOOL, .meaning = "there are no more rows"),
    FIELD(struct msg_page, is_gone, 10, FIELD_BOOL, .meaning = "begin again"),
    FIELD(struct msg_page, rows, 11, FIELD_BINARY, .meaning = "as an entry writes them"),
    FIELD(struct msg_page, row_count, 12, FIELD_U64, .meaning = "in this page"),
    FIELD(struct msg_page, store_row_count, 13, FIELD_U64, .meaning = "in the leader's store"),
};
const struct schema schema_page = SCHEMA("page", struct msg_page, page_fields);

static const struct field join_fields[] = {
    FIELD(struct msg_join, name, 1, FIELD_STRING, .is_required = true, .max = NAME_BYTES_MAX,
          .meaning = "of the new node"),
    FIELD(struct msg_join, peer_address, 2, FIELD_STRING, .is_required = true,
          .max = NAME_BYTES_MAX, .meaning = "host:port for nodes"),
    FIELD(struct msg_join, client_address, 3, FIELD_STRING, .is_required = true,
          .max = NAME_BYTES_MAX, .meaning = "host:port for clients"),
    FIELD(struct msg_join, data, 4, FIELD_ID, .is_required = true, .meaning = "id of its data"),
    FIELD(struct msg_join, level, 5, FIELD_U32, .meaning = "what the new node understands"),
    FIELD(struct msg_join, key, 6, FIELD_BINARY, .is_required = true, .max = KEY_BYTES,
          .meaning = "open half of the new node's key"),
    FIELD(struct msg_join, is_standby, 7, FIELD_BOOL, .meaning = "it joins as a standby"),
};
const struct schema schema_join = SCHEMA("join", struct msg_join, join_fields);

static const struct field joined_fields[] = {
    FIELD(struct msg_joined, error, 1, FIELD_U32, .meaning = "0: it is a member"),
    FIELD(struct msg_joined, detail, 2, FIELD_STRING, .meaning = "why not"),
    FIELD(struct msg_joined, cluster, 3, FIELD_ID, .meaning = "the cluster"),
    FIELD(struct msg_joined, node, 4, FIELD_U64, .meaning = "node id of the new member"),
    FIELD(struct msg_joined, contacts, 5, FIELD_STRING, .is_list = true, .max = MEMBERS_MAX,
          .meaning = "peer addresses of members; the leader's first"),
    FIELD(struct msg_joined, cluster_key, 6, FIELD_BINARY, .max = KEY_BYTES,
          .meaning = "secret half of the cluster's key"),
    FIELD(struct msg_joined, name, 7, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "name of a sender that has no cluster"),
    FIELD(struct msg_joined, process, 8, FIELD_ID, .meaning = "set by a sender that confirms"),
    FIELD(struct msg_joined, reason, 9, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "why not, for programs"),
};
const struct schema schema_joined = SCHEMA("joined", struct msg_joined, joined_fields);

static const struct field configuration_fields[] = {
    FIELD(struct msg_configuration, members, 1, FIELD_MESSAGE, .is_list = true, .max = MEMBERS_MAX,
          .schema = &schema_member, .meaning = "voters and learners"),
    FIELD(struct msg_configuration, voters_wanted, 2, FIELD_U32, .is_required = true,
          .meaning = "learners become voters up to this number"),
    FIELD(struct msg_configuration, last_node, 3, FIELD_U64, .is_required = true,
          .meaning = "the highest node id that was given out"),
    FIELD(struct msg_configuration, is_formed, 4, FIELD_BOOL,
          .meaning = "there were as many voters as wanted; work is taken"),
    FIELD(struct msg_configuration, change, 5, FIELD_ID,
          .meaning = "the last request of a person that changed it"),
    FIELD(struct msg_configuration, number, 6, FIELD_U64, .meaning = "drawn for each change"),
    FIELD(struct msg_configuration, index, 7, FIELD_U64, .meaning = "of the entry that holds it"),
    FIELD(struct msg_configuration, cluster, 8, FIELD_ID, .meaning = "whose members they are"),
    FIELD(struct msg_configuration, level, 9, FIELD_U32, .meaning = "what all of them understand"),
    FIELD(struct msg_configuration, founder, 10, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "client address of the first member of the original formation file"),
    FIELD(struct msg_configuration, is_paused, 11, FIELD_BOOL,
          .meaning = "no step is dispatched, no timer fires, and the event feed is closed"),
    FIELD(struct msg_configuration, is_resuming, 12, FIELD_BOOL,
          .meaning = "no step is dispatched until the overdue timers have fired"),
};
const struct schema schema_configuration =
    SCHEMA("configuration", struct msg_configuration, configuration_fields);

const struct schema *const peer_schemas[] = {
    &schema_join,  &schema_joined,      &schema_configuration, &schema_peer_hello, &schema_raft,
    &schema_piece, &schema_piece_taken, &schema_sums,          &schema_page,       &schema_survey,
    NULL,
};

/* What comes before an entry's payload, integers little-endian: term (8), kind (1), size of the
 * payload (4). */
enum { RAFT_SIZE_BYTES = 4, RAFT_ENTRY_HEAD_BYTES = 13 };

static void raft_entry_head_put(const struct msg_raft_entry *entry, uint8_t *out)
{
    le64_put(out, entry->term);
    out[8] = entry->kind;
    le32_put(out + 9, (uint32_t)entry->payload.size);
}

enum pawl_error raft_message_encode(const struct msg_raft *message, struct arena *arena,
                                    struct buffer *fields, struct bytes **parts_out,
                                    size_t *part_count_out)
{
    const size_t count = message->entries.count;
    const struct msg_raft_entry *entries = message->entries.elements;
    struct bytes *parts = arena_array(arena, 1 + 2 * count, sizeof *parts);
    uint8_t *heads = arena_room(arena, count * RAFT_ENTRY_HEAD_BYTES);
    buffer_reset(fields);
    (void)buffer_extend(fields, RAFT_SIZE_BYTES);
    if (parts == NULL || (heads == NULL && count > 0) || fields->is_failed)
        return PAWL_E_NO_MEMORY;
    codec_encode(&schema_raft, message, fields);
    if (fields->is_failed)
        return PAWL_E_INVALID;
    le32_put(fields->data, (uint32_t)(fields->size - RAFT_SIZE_BYTES));
    parts[0] = buffer_bytes(fields);
    for (size_t i = 0; i < count; i++, heads += RAFT_ENTRY_HEAD_BYTES) {
        raft_entry_head_put(&entries[i], heads);
        parts[1 + 2 * i] = bytes_of(heads, RAFT_ENTRY_HEAD_BYTES);
        parts[2 + 2 * i] = entries[i].payload;
    }
    *parts_out = parts;
    *part_count_out = 1 + 2 * count;
    return PAWL_OK;
}

/* The entry at *rest, which moves behind it. */
static enum pawl_error raft_entry_take(struct bytes *rest, struct msg_raft_entry *entry_out)
{
    const uint8_t *at = rest->data;
    if (rest->size < RAFT_ENTRY_HEAD_BYTES || rest->size - RAFT_ENTRY_HEAD_BYTES < le32_get(at + 9))
        return PAWL_E_INVALID;
    *entry_out = (struct msg_raft_entry){
        .term = le64_get(at),
        .kind = at[8],
        .payload = bytes_of(at + RAFT_ENTRY_HEAD_BYTES, le32_get(at + 9)),
    };
    const size_t bytes = RAFT_ENTRY_HEAD_BYTES + entry_out->payload.size;
    *rest = bytes_of(at + bytes, rest->size - bytes);
    return PAWL_OK;
}

static enum pawl_error raft_entries_decode(struct bytes bytes, struct arena *arena,
                                           struct list *entries_out)
{
    struct msg_raft_entry entry;
    size_t count = 0;
    for (struct bytes rest = bytes; rest.size > 0; count++) {
        if (count == APPEND_ENTRIES_MAX)
            return PAWL_E_LIMIT;
        TRY(raft_entry_take(&rest, &entry));
    }
    struct msg_raft_entry *entries = arena_array(arena, count, sizeof *entries);
    if (entries == NULL && count > 0)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < count; i++)
        TRY(raft_entry_take(&bytes, &entries[i]));
    *entries_out = (struct list){.elements = entries, .count = count};
    return PAWL_OK;
}

enum pawl_error raft_message_decode(struct bytes frame, struct arena *arena,
                                    struct msg_raft *message_out)
{
    struct msg_raft message;
    if (frame.size < RAFT_SIZE_BYTES || frame.size - RAFT_SIZE_BYTES < le32_get(frame.data))
        return PAWL_E_INVALID;
    const struct bytes fields = bytes_of(frame.data + RAFT_SIZE_BYTES, le32_get(frame.data));
    const size_t before = RAFT_SIZE_BYTES + fields.size;
    TRY(codec_decode(&schema_raft, fields, arena, &message, NULL));
    TRY(raft_entries_decode(bytes_of(frame.data + before, frame.size - before), arena,
                            &message.entries));
    *message_out = message;
    return PAWL_OK;
}

/* An entry is bytes of a fixed layout, integers little-endian: version (1), clock (8), number of
 * writes (4), then for each write table (1), flags (1), key size (2), value size (4), key, value.
 */
enum { ENTRY_VERSION = 1, ENTRY_HEAD_BYTES = 13, WRITE_HEAD_BYTES = 8 };
enum { WRITE_IS_DELETED = 1, WRITE_IS_NEW = 2, WRITE_FLAGS = 3 };

static uint8_t write_flags(const struct row_write *write)
{
    return (uint8_t)((write->is_deleted ? WRITE_IS_DELETED : 0) |
                     (write->is_new ? WRITE_IS_NEW : 0));
}

static struct bytes write_value(const struct row_write *write)
{
    return write->is_deleted ? bytes_of(NULL, 0) : write->value;
}

size_t entry_bytes(const struct entry *entry)
{
    size_t bytes = ENTRY_HEAD_BYTES + WRITE_HEAD_BYTES * entry->write_count;
    for (size_t i = 0; i < entry->write_count; i++)
        bytes += entry->writes[i].key.size + write_value(&entry->writes[i]).size;
    return bytes;
}

static uint8_t *bytes_put(uint8_t *out, struct bytes bytes)
{
    if (bytes.size > 0)
        memcpy(out, bytes.data, bytes.size);
    return out + bytes.size;
}

static uint8_t *write_put(uint8_t *out, const struct row_write *write)
{
    const struct bytes value = write_value(write);
    out[0] = write->table;
    out[1] = write_flags(write);
    le16_put(out + 2, (uint16_t)write->key.size);
    le32_put(out + 4, (uint32_t)value.size);
    return bytes_put(bytes_put(out + WRITE_HEAD_BYTES, write->key), value);
}

void entry_put(const struct entry *entry, uint8_t *out)
{
    out[0] = ENTRY_VERSION;
    le64_put(out + 1, entry->clock_us);
    le32_put(out + 9, (uint32_t)entry->write_count);
    out += ENTRY_HEAD_BYTES;
    for (size_t i = 0; i < entry->write_count; i++)
        out = write_put(out, &entry->writes[i]);
}

void entry_encode(const struct entry *entry, struct buffer *out)
{
    uint8_t *at = buffer_extend(out, entry_bytes(entry));
    if (at != NULL)
        entry_put(entry, at);
}

enum pawl_error entry_clock(struct bytes payload, uint64_t *clock_us_out)
{
    if (payload.size < ENTRY_HEAD_BYTES || payload.data[0] != ENTRY_VERSION)
        return PAWL_E_INVALID;
    *clock_us_out = le64_get(payload.data + 1);
    return PAWL_OK;
}

bool entry_begins_with(struct bytes payload, enum row_table table)
{
    return payload.size > ENTRY_HEAD_BYTES && payload.data[ENTRY_HEAD_BYTES] == (uint8_t)table;
}

/* The write at *payload, which moves behind it. */
static enum pawl_error write_take(struct bytes *payload, struct row_write *write_out)
{
    const uint8_t *at = payload->data;
    if (payload->size < WRITE_HEAD_BYTES)
        return PAWL_E_INVALID;
    const uint8_t table = at[0], flags = at[1];
    const size_t key_size = le16_get(at + 2), value_size = le32_get(at + 4);
    const bool is_deleted = (flags & WRITE_IS_DELETED) != 0;
    if (table >= TABLE_COUNT || flags > WRITE_FLAGS || key_size == 0 ||
        key_size > ROW_KEY_BYTES_MAX || (is_deleted && value_size > 0) ||
        payload->size - WRITE_HEAD_BYTES < key_size ||
        payload->size - WRITE_HEAD_BYTES - key_size < value_size)
        return PAWL_E_INVALID;
    *write_out = (struct row_write){.table = table,
                                    .is_deleted = is_deleted,
                                    .is_new = (flags & WRITE_IS_NEW) != 0,
                                    .key = bytes_of(at + WRITE_HEAD_BYTES, key_size)};
    if (!is_deleted)
        write_out->value = bytes_of(at + WRITE_HEAD_BYTES + key_size, value_size);
    const size_t bytes = WRITE_HEAD_BYTES + key_size + value_size;
    *payload = bytes_of(at + bytes, payload->size - bytes);
    return PAWL_OK;
}

enum pawl_error entry_decode(struct bytes payload, struct arena *arena, struct entry *entry_out)
{
    struct entry entry = {0};
    TRY(entry_clock(payload, &entry.clock_us));
    entry.write_count = le32_get(payload.data + 9);
    struct bytes rest = bytes_of(payload.data + ENTRY_HEAD_BYTES, payload.size - ENTRY_HEAD_BYTES);
    if (entry.write_count > rest.size / WRITE_HEAD_BYTES)
        return PAWL_E_INVALID;
    if (entry.write_count > ENTRY_WRITES_MAX)
        return PAWL_E_LIMIT;
    entry.writes = arena_array(arena, entry.write_count, sizeof *entry.writes);
    if (entry.writes == NULL && entry.write_count > 0)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < entry.write_count; i++)
        TRY(write_take(&rest, &entry.writes[i]));
    if (rest.size > 0)
        return PAWL_E_INVALID;
    *entry_out = entry;
    return PAWL_OK;
}
