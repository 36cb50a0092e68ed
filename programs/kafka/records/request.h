/* The request and the dead letter of a consumed record. Pure. */
#ifndef PAWL_KAFKA_REQUEST_H
#define PAWL_KAFKA_REQUEST_H

#include "programs/common/rules/request.h"
#include "programs/kafka/config/mapping.h"
#include "programs/kafka/records/message.h"
#include "programs/kafka/records/window.h"

/* Fills a zeroed request, which must not move afterwards. After PAWL_E_NOT_READY, which comes from
 * the mapping's `schemas`, call it again later. Any other error means that the record is unusable,
 * unless the request `is_undecided`; its `id` is set all the same. Free `storage` in every case. */
MUST_USE enum pawl_error request_make(const struct mapping *mapping, const struct in_topic *topic,
                                      const struct message *message, struct arena *scratch,
                                      struct request *request, struct pawl_diag *diag);
/* Gives the ordering keys of a request that has a rule. */
void request_keys(const struct request *request, const struct in_topic *topic,
                  const struct message *message, uint64_t keys_out[WINDOW_KEYS]);

/* Turns a consumed record into its dead letter. `is_shortened` leaves out the record's content. */
void dead_letter_make(struct message *message, const char *topic, const char *id,
                      enum pawl_error error, const char *reason, bool is_shortened,
                      struct arena *arena);

#endif
