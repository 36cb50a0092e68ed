/* Topics: events come to theirs, and who listens there is told. */
#ifndef PAWL_WORKFLOW_RUN_TOPICS_H
#define PAWL_WORKFLOW_RUN_TOPICS_H

#include "workflow/rows/topic.h"
#include "workflow/run/decision/decide.h"

/* ---- questions and answers ---- */

/* Part of an answer: a text, number or boolean. False: the value is none, and nothing is added. */
bool wf_answer_add(struct buffer *out, struct bytes value);
/* The same for a *tolerant* question, which gives {keys: [...]} instead of the array. There, 17 and
 * "17" are one answer, so that a listener sees a key of the wrong type. */
bool wf_answer_add_tolerantly(struct buffer *out, struct bytes value);
/* The topic where events have that answer; text empty: all of the type. */
struct topic wf_topic_of(struct bytes type, struct bytes text, struct bytes answer);
/* Somebody begins to listen with a question. PAWL_E_LIMIT: too many others are asked already. */
MUST_USE enum pawl_error wf_question_ask(struct decide *decide, struct bytes namespace_name,
                                         struct bytes type, struct bytes text, uint64_t question);
/* Some of the events that are older than the question answer it. is_behind_out: there are more, or
 * they are found from the next decision on. */
MUST_USE enum pawl_error wf_question_follow(struct decide *decide, struct bytes namespace_name,
                                            struct bytes type, uint64_t question,
                                            bool *is_behind_out);
/* Whether it is a question that events of the type answer, or stands for none. */
MUST_USE enum pawl_error wf_question_is_asked(struct decide *decide, struct bytes namespace_name,
                                              struct bytes type, uint64_t question,
                                              bool *is_asked_out);
/* Whether somebody listens with a question that the event has yet to answer. */
MUST_USE enum pawl_error wf_answer_is_awaited(struct decide *decide, struct bytes namespace_name,
                                              struct bytes type, struct event_number number,
                                              bool *is_awaited_out);

/* ---- rows in their order ---- */

/* The first row from `begin` on, in the table as it was before this decision, if it is one with the
 * prefix; no data in its key: there is none. */
MUST_USE enum pawl_error wf_first_row(struct decide *decide, enum row_table table,
                                      struct bytes prefix, struct bytes begin, struct row *row_out);

/* ---- events that a schedule is told of (TIMER_HEARD) ---- */

/* id_key: of its row in TABLE_EVENT_ID. */
MUST_USE enum pawl_error wf_event_told(struct decide *decide, struct bytes id_key,
                                       struct event_number *number_out, struct bytes *event_out);
/* The schedule has had it. stands_at: one more topic of the event; NULL: there is none. */
MUST_USE enum pawl_error wf_event_heard(struct decide *decide, struct bytes id_key,
                                        const struct topic *stands_at);

/* The first event that has not come to its topics; index UINT64_MAX: all have. */
MUST_USE enum pawl_error wf_event_next(struct decide *decide, struct bytes namespace_name,
                                       struct event_number *number_out);

/* Indexes a new event at its topics and notifies their listeners. No earlier event may be waiting
 * for that. Updates `id`, which the caller writes under id_key. */
MUST_USE enum pawl_error wf_event_index(struct decide *decide, struct bytes id_key,
                                        struct bytes event, struct event_id_row *id);

/* ---- timers of events ---- */

MUST_USE enum pawl_error wf_event_arrive(struct decide *decide, const struct timer_row *timer);
MUST_USE enum pawl_error wf_event_tell(struct decide *decide, const struct timer_row *timer);

#endif
