#include "node/replica/maintenance/comparing.h"

#include <stdio.h>

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/maintenance/quarantine.h"
#include "node/replica/membership/members.h"

/* NULL: it is older than all that are known. */
static struct compared *place_of(struct comparing *comparing, uint64_t index)
{
    struct compared *oldest = &comparing->at[0];
    for (size_t i = 0; i < COMPARED_MAX; i++) {
        if (comparing->at[i].index == index)
            return &comparing->at[i];
        if (comparing->at[i].index < oldest->index)
            oldest = &comparing->at[i];
    }
    if (index < oldest->index)
        return NULL;
    *oldest = (struct compared){.index = index};
    return oldest;
}

static const struct sums_told *told_by(const struct compared *compared, uint64_t node)
{
    for (size_t i = 0; i < compared->told_count; i++)
        if (compared->told[i].node == node)
            return &compared->told[i];
    return NULL;
}

static void note(struct compared *compared, uint64_t node, const struct rows_sum sums[TABLE_COUNT])
{
    if (told_by(compared, node) != NULL || compared->told_count == MEMBERS_MAX)
        return;
    struct sums_told *told = &compared->told[compared->told_count++];
    told->node = node;
    memcpy(told->sums, sums, sizeof told->sums);
}

/* The first table in which they differ; TABLE_COUNT: in none. */
static unsigned difference(const struct sums_told *a, const struct sums_told *b)
{
    unsigned table = 0;
    while (table < TABLE_COUNT && rows_sum_equal(&a->sums[table], &b->sums[table]))
        table++;
    return table;
}

static bool has_quorum(const struct partition *partition, const struct compared *compared,
                       const struct sums_told *told)
{
    struct raft_reached agree[MEMBERS_MAX];
    size_t count = 0;
    for (size_t i = 0; i < compared->told_count; i++)
        if (difference(&compared->told[i], told) == TABLE_COUNT)
            agree[count++] = (struct raft_reached){.node = compared->told[i].node, .value = 1};
    return raft_quorum_reach(partition->raft, agree, count) > 0;
}

/* What a quorum has; NULL: nothing is known to be right. */
static const struct sums_told *right_one(const struct partition *partition,
                                         const struct compared *compared)
{
    for (size_t i = 0; i < compared->told_count; i++)
        if (has_quorum(partition, compared, &compared->told[i]))
            return &compared->told[i];
    return NULL;
}

/* The newest that this node has told its sums of, if no quorum is known to have the same. */
static const struct compared *open_one(const struct partition *partition)
{
    const struct comparing *comparing = &partition->comparing;
    const struct compared *newest = NULL;
    for (size_t i = 0; i < COMPARED_MAX; i++)
        if (told_by(&comparing->at[i], partition->replica->options.node) != NULL &&
            (newest == NULL || comparing->at[i].index > newest->index))
            newest = &comparing->at[i];
    return newest != NULL && newest->index > comparing->agreed_index ? newest : NULL;
}

static void judge(struct partition *partition, const struct compared *compared)
{
    struct comparing *comparing = &partition->comparing;
    const struct sums_told *own = told_by(compared, partition->replica->options.node);
    const struct sums_told *right = right_one(partition, compared);
    if (own == NULL || right == NULL)
        return;
    if (difference(own, right) == TABLE_COUNT) {
        if (compared->index > comparing->agreed_index)
            comparing->agreed_index = compared->index;
        if (open_one(partition) == NULL)
            comparing->again_us = 0;
        return;
    }
    char why[160];
    const int size =
        snprintf(why, sizeof why,
                 "the store: table %u differs from the majority of the nodes, as of entry %llu",
                 difference(own, right), (unsigned long long)compared->index);
    quarantine_begin(partition, bytes_of(why, (size_t)size));
}

/* The others have had a minute to tell theirs. */
static void judge_dispute(struct partition *partition, const struct compared *compared)
{
    struct comparing *comparing = &partition->comparing;
    const struct sums_told *own = told_by(compared, partition->replica->options.node);
    comparing->dispute[0] = '\0';
    if (own == NULL || right_one(partition, compared) != NULL)
        return;
    for (size_t i = 0; i < compared->told_count; i++) {
        const unsigned table = difference(own, &compared->told[i]);
        if (table < TABLE_COUNT)
            snprintf(comparing->dispute, sizeof comparing->dispute,
                     "its table %u differs from that of node %llu, as of entry %llu, and no "
                     "majority agrees with either",
                     table, (unsigned long long)compared->told[i].node,
                     (unsigned long long)compared->index);
    }
}

/* The newest that is older than this one; NULL: none. */
static const struct compared *before(const struct comparing *comparing, uint64_t index)
{
    const struct compared *found = NULL;
    for (size_t i = 0; i < COMPARED_MAX; i++)
        if (comparing->at[i].index < index && comparing->at[i].index > 0 &&
            (found == NULL || comparing->at[i].index > found->index))
            found = &comparing->at[i];
    return found;
}

/* To one node, which has asked, or to all. */
static void tell(struct partition *partition, const struct compared *compared, uint64_t asked_by)
{
    struct replica *replica = partition->replica;
    const struct links_port *links = &replica->options.links;
    uint8_t encoded[ROWS_SUMS_BYTES];
    const size_t size = rows_sums_encode(told_by(compared, replica->options.node)->sums, encoded);
    const struct msg_sums message = {.partition = partition->number,
                                     .index = compared->index,
                                     .sums = bytes_of(encoded, size),
                                     .is_answer = asked_by != 0};
    buffer_reset(&replica->frame);
    codec_encode(&schema_sums, &message, &replica->frame);
    const struct bytes frame = buffer_bytes(&replica->frame);
    for (size_t i = 0; i < partition->members.count && !replica->frame.is_failed; i++) {
        const uint64_t node = partition->members.at[i].who.node;
        if (node != replica->options.node && (asked_by == 0 || node == asked_by))
            links->peer_send(links->self, node, FRAME_PEER_SUMS, &frame, 1);
    }
}

static void tell_all(struct partition *partition, const struct compared *compared)
{
    partition->comparing.again_us =
        partition->replica->now_us +
        (uint64_t)partition->replica->options.compare_interval_ms * 1000;
    tell(partition, compared, 0);
}

void comparing_stored(struct partition *partition, uint64_t index,
                      const struct rows_sum sums[TABLE_COUNT])
{
    const struct compared *last = before(&partition->comparing, index);
    if (last != NULL)
        judge_dispute(partition, last);
    struct compared *compared = place_of(&partition->comparing, index);
    if (compared == NULL || NODE_MUTANT(SUMS_UNCOMPARED))
        return;
    note(compared, partition->replica->options.node, sums);
    tell_all(partition, compared);
    judge(partition, compared);
}

void comparing_heard(struct partition *partition, struct bytes body, uint64_t from)
{
    struct msg_sums message;
    struct rows_sum sums[TABLE_COUNT];
    if (codec_decode(&schema_sums, body, &partition->replica->turn_arena, &message, NULL) !=
            PAWL_OK ||
        message.partition != partition->number || !rows_sums_decode(message.sums, sums) ||
        members_find(partition, from) == NULL)
        return; /* no correct member sends it */
    struct compared *compared = place_of(&partition->comparing, message.index);
    if (compared == NULL)
        return;
    const bool is_again = told_by(compared, from) != NULL;
    note(compared, from, sums);
    if (is_again && !message.is_answer &&
        told_by(compared, partition->replica->options.node) != NULL)
        tell(partition, compared, from);
    judge(partition, compared);
}

void comparing_due(struct partition *partition)
{
    if (comparing_deadline_us(partition) > partition->replica->now_us)
        return;
    const struct compared *compared = open_one(partition);
    partition->comparing.again_us = 0;
    if (compared != NULL && !partition->quarantine.is_in_force)
        tell_all(partition, compared);
}

uint64_t comparing_deadline_us(const struct partition *partition)
{
    const uint64_t again_us = partition->comparing.again_us;
    return again_us > 0 ? again_us : UINT64_MAX;
}
