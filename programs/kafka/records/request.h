/* What a consumed record asks of pawl, and what pawl's answer means for the record. Pure: the same
 * record and mapping always give the same request. */
#ifndef PAWL_KAFKA_REQUEST_H
#define PAWL_KAFKA_REQUEST_H

#include "programs/kafka/config/mapping.h"
#include "programs/kafka/records/message.h"
#include "programs/kafka/records/window.h"

enum { RECORD_ID_BYTES = 37 };

struct request {
    const struct in_rule *rule;       /* NULL: no rule applies */
    char id[RECORD_ID_BYTES];         /* of the record */
    char request_id[RECORD_ID_BYTES]; /* the same, unless the rule has a requestId */
    uint64_t keys[WINDOW_KEYS];
    struct pawl_start start;     /* for ACTION_START */
    struct pawl_publish publish; /* for the others */
    struct buffer storage;       /* what `start` and `publish` point to */
};

/* Fills a zeroed request, which must not move afterwards. Any error means that the record is
 * unusable; its `id` is set all the same. Free `storage` in every case. */
MUST_USE enum pawl_error request_make(const struct mapping *mapping, const struct in_topic *topic,
                                      const struct message *message, struct arena *scratch,
                                      struct request *request, struct pawl_diag *diag);
/* Classifies pawl's answer to a request. */
enum entry_outcome request_outcome(const struct request *request, enum pawl_error error,
                                   const char *detail);

/* Turns a consumed record into its dead letter. `is_shortened` leaves out the record's content. */
void dead_letter_make(struct message *message, const char *topic, const char *id,
                      enum pawl_error error, const char *reason, bool is_shortened,
                      struct arena *arena);

#endif
