#include "programs/kafka/records/checkpoints.h"

#include <stdckdint.h>
#include <stdio.h>

#define FORMAT           "pawl1"
#define LANDMARK_CLUSTER "ffffffff-ffff-ffff-ffff-ffffffffffff"

/* The margin is for the difference between the clocks, and for the time that a repetition takes. */
enum { INTERVAL_S = 3600, MARGIN_S = 3600, ID_TEXT_BYTES = 36 };

static bool prefix_take(struct bytes *text, const char *prefix)
{
    const size_t size = strlen(prefix);
    if (!bytes_have_prefix(*text, bytes_string(prefix)))
        return false;
    *text = bytes_of(text->data + size, text->size - size);
    return true;
}

static bool number_take(struct bytes *text, int64_t *number_out)
{
    size_t size = 0;
    for (*number_out = 0; size < text->size && text->data[size] - (unsigned)'0' < 10; size++)
        if (ckd_mul(number_out, *number_out, 10) ||
            ckd_add(number_out, *number_out, text->data[size] - '0'))
            return false;
    if (size > 0)
        *text = bytes_of(text->data + size, text->size - size);
    return size > 0;
}

/* Leaves the cluster unchanged if the text names none. */
static bool position_take(struct bytes *text, struct log_position *position)
{
    if (!number_take(text, &position->index))
        return false;
    if (prefix_take(text, "-")) {
        if (text->size < ID_TEXT_BYTES ||
            !id128_parse(bytes_of(text->data, ID_TEXT_BYTES), &position->cluster))
            return false;
        *text = bytes_of(text->data + ID_TEXT_BYTES, text->size - ID_TEXT_BYTES);
    }
    return !id128_is_none(position->cluster);
}

bool log_position_parse(struct bytes cursor, struct log_position *position_out)
{
    *position_out = (struct log_position){.index = 0};
    return position_take(&cursor, position_out) && cursor.size == 0;
}

const struct checkpoint *checkpoints_newest(const struct checkpoints *checkpoints)
{
    return checkpoints->count > 0 ? &checkpoints->at[checkpoints->count - 1] : NULL;
}

bool checkpoints_note(struct checkpoints *checkpoints, struct checkpoint checkpoint)
{
    struct checkpoint *at = checkpoints->at;
    struct checkpoint *newest = checkpoints->count > 0 ? &at[checkpoints->count - 1] : NULL;
    if (newest != NULL && id128_equal(newest->position.cluster, checkpoint.position.cluster)) {
        if (newest->offset == checkpoint.offset) /* the partition is idle */
            newest->time_s = checkpoint.time_s;
        if (checkpoint.time_s - newest->time_s < INTERVAL_S)
            return false;
    }
    if (checkpoints->count == CHECKPOINTS_KEPT) {
        /* Without its last checkpoint, a restore of the former cluster would seem unrelated. */
        const size_t kept = !id128_equal(at[0].position.cluster, at[1].position.cluster) &&
                            id128_equal(at[1].position.cluster, at[2].position.cluster);
        memmove(at + kept, at + kept + 1, (--checkpoints->count - kept) * sizeof *at);
    }
    at[checkpoints->count++] = checkpoint;
    return true;
}

size_t checkpoints_until(const struct checkpoints *checkpoints, size_t count,
                         struct log_position end)
{
    while (count > 0 && id128_equal(checkpoints->at[count - 1].position.cluster, end.cluster) &&
           checkpoints->at[count - 1].position.index > end.index)
        count--;
    return count;
}

bool checkpoint_is_repeatable(const struct checkpoint *checkpoint, int64_t now_s,
                              uint64_t horizon_ms)
{
    const int64_t horizon_s = (int64_t)(horizon_ms / 1000);
    const int64_t margin_s = horizon_s / 2 < MARGIN_S ? horizon_s / 2 : MARGIN_S;
    return now_s - checkpoint->time_s <= horizon_s - margin_s;
}

void checkpoints_format(const struct checkpoints *checkpoints,
                        char text_out[CHECKPOINTS_TEXT_BYTES])
{
    int size = snprintf(text_out, CHECKPOINTS_TEXT_BYTES, FORMAT);
    const struct landmark *landmark = &checkpoints->landmark;
    const bool has_landmark = landmark->offset > 0 && checkpoints->count > 0;
    if (has_landmark)
        size += snprintf(text_out + size, CHECKPOINTS_TEXT_BYTES - size,
                         " %lld-" LANDMARK_CLUSTER ",%lld,0", (long long)landmark->timestamp_ms,
                         (long long)landmark->offset);

    /* The landmark counts towards the limit. The oldest checkpoint may be a former cluster's. */
    const struct checkpoint *previous = NULL;
    for (size_t i = 0; i < checkpoints->count; i++) {
        const struct checkpoint *at = &checkpoints->at[i];
        char cluster[ID_TEXT_BYTES + 2] = "-";
        if (i == 1 && has_landmark && checkpoints->count == CHECKPOINTS_KEPT)
            continue;
        id128_format(at->position.cluster, cluster + 1);
        if (previous != NULL && id128_equal(previous->position.cluster, at->position.cluster))
            cluster[0] = '\0';
        previous = at;
        size += snprintf(text_out + size, CHECKPOINTS_TEXT_BYTES - size, " %lld%s,%lld,%lld",
                         (long long)at->position.index, cluster, (long long)at->offset,
                         (long long)at->time_s);
    }
}

void checkpoints_parse(struct bytes text, struct checkpoints *checkpoints_out)
{
    struct checkpoint next = {.offset = 0};
    bool is_valid = prefix_take(&text, FORMAT);
    struct id128 landmark_cluster;
    (void)id128_parse(BYTES_LITERAL(LANDMARK_CLUSTER), &landmark_cluster);
    *checkpoints_out = (struct checkpoints){0};
    while (is_valid && text.size > 0) {
        is_valid = checkpoints_out->count < CHECKPOINTS_KEPT && prefix_take(&text, " ") &&
                   position_take(&text, &next.position) && prefix_take(&text, ",") &&
                   number_take(&text, &next.offset) && prefix_take(&text, ",") &&
                   number_take(&text, &next.time_s);
        if (is_valid && id128_equal(next.position.cluster, landmark_cluster))
            checkpoints_out->landmark = (struct landmark){next.position.index, next.offset};
        else if (is_valid)
            checkpoints_out->at[checkpoints_out->count++] = next;
    }
    if (!is_valid)
        *checkpoints_out = (struct checkpoints){0};
}
