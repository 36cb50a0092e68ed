/* Topics: where events meet those who listen for them.
 *
 * 1. An event has a number, the place in the log where it was published. Numbers are the order in
 * which a run sees events, whoever has sent them.
 * 2. A question is what filters ask of events: a text of jq, one row for each that somebody listens
 * with. A topic is a question and an answer to it, both as sums. So an event answers each question
 * once, however many listen, and the topic says who is concerned.
 * 3. Every event also has the topic of its type, which needs no question.
 * 4. Sums only narrow: whoever listens looks at the event itself before it takes it.
 */
#ifndef PAWL_WORKFLOW_ROWS_TOPIC_H
#define PAWL_WORKFLOW_ROWS_TOPIC_H

#include "proto/codec/codec.h"
#include "proto/messages/rows.h"

struct event_number {
    uint64_t index;   /* of the log; 0: before every event */
    uint32_t ordinal; /* in the entry */
};

static inline bool event_number_is_before(struct event_number a, struct event_number b)
{
    return a.index < b.index || (a.index == b.index && a.ordinal < b.ordinal);
}

struct topic {
    uint64_t question, answer;
};
enum {
    QUESTION_OF_TYPE = 1, /* stands for none: the topic is that of a type */
    TOPIC_BYTES = 16,     /* in a list of them */
};

static inline struct topic topic_at(struct bytes topics, size_t at)
{
    return (struct topic){be64_get(topics.data + at), be64_get(topics.data + at + 8)};
}

/* A user or program that starts a run, or may do so later (run/eval/starter.h). */
struct starter_id {
    struct bytes name;    /* of its credential; empty: it is not known */
    struct bytes subject; /* of that credential, if it was issued */
};

/* An event that is kept, as it was published. */
struct event_row {
    struct bytes event;
    struct starter_id publisher; /* of an `emit`: the starter of its run */
};

/* How many are kept in a namespace, beside them. */
struct events_row {
    uint64_t count, bytes;
    struct event_number next;  /* they come to their topics in their order: this one, or the first
                                 behind it */
    struct event_number owed;  /* the oldest that was found to stay for a run beyond its time ... */
    struct id128 owed_to;      /* ... and that run; none: no such event. Only people are told. */
    uint64_t expiry_us;        /* of the newest event, if the next may share its timer; else 0 */
    uint32_t streak;           /* consecutive events with that expiry and a timer each */
    struct event_number range; /* the first event of the open range timer; 0: there is none */
};

/* The first run of a definition that has taken an event (run/addressing/used_events.h). */
struct event_use {
    uint64_t definition; /* a sum of its name */
    uint64_t index;      /* of the log */
    struct id128 parent; /* of that run; none: it has none */
};

/* That an event has come: an id is remembered for longer than its event. */
struct event_id_row {
    struct event_number number;
    uint32_t bytes;       /* of its row */
    uint64_t until_us;    /* the event goes then; or this row does, when that has gone */
    struct bytes topics;  /* where it is found; none: it has gone, or is on its way there */
    uint32_t telling;     /* topics with listeners, and schedules, that still have to be told */
    bool is_over;         /* it has gone */
    uint32_t timer_last;  /* number of the last of the timers that do so */
    uint64_t closed_us;   /* it stays only for tasks that began before; 0: its time is not over */
    struct id128 request; /* its row is deleted with this one; none: it has a timer of its own */
    struct id128 run;     /* of a signal with start: its first recipient */
    struct list uses;     /* struct event_use */
};

struct question_row {
    struct bytes text;
    uint64_t used_us;          /* somebody began to listen with it, to the hour */
    struct event_number next;  /* events from here on have not answered it ... */
    struct event_number since; /* ... as far as they are older than it; 0: all have */
};

/* Of a listen task that has begun, in its frame. */
struct listening {
    uint32_t number;           /* of the run: which of its listeners this is */
    struct event_number since; /* it ignores events up to this one */
    struct event_number seen;  /* later events have not been looked at */
    struct event_number aside; /* while it was busy: what it wants up to here is with its run */
    bool is_behind;            /* its questions have not been answered by all events yet */
    bool has_passed;           /* an event at its topics was looked at and left there */
    bool ignores_used;         /* an operator has declined an event that an earlier run had taken */
    struct list filters;       /* struct listening_filter: those of the task, in their order */
    struct list links;         /* struct event_link */
};
struct listening_filter {
    struct topic topic;
    struct bytes expected; /* array: what its events must have, as the run says */
    bool is_met;           /* it wants no more */
};
/* A value that the events of one task have in common. */
struct event_link {
    struct bytes name, value;
};

enum signal_mode {
    SIGNAL_PLAIN = 0,
    SIGNAL_REQUEST = 1,  /* its sender waits for a reply */
    SIGNAL_STARTING = 2, /* a signal with start: the next run gets it if this one does not */
    SIGNAL_INITIAL = 3,  /* likewise, but the run started with it and has consumed none so far */
};

/* An event that the run has, and that no task of it has taken. */
struct pending_event {
    uint32_t value;
    struct event_number number;
    uint8_t mode;             /* enum signal_mode */
    struct id128 digest;      /* of a signal with start: run/events/signal_ids.h */
    uint64_t at_us;           /* when it arrived, in the run of a function; else 0 */
    bool wants_reply;         /* of a signal with start: its sender waits for a reply */
    bool is_used;             /* of a published event: an earlier run has taken it */
    struct starter_id sender; /* of a signal with start */
};

/* The first byte of a SIGNAL_REQUEST's row in TABLE_TAKEN. The row of another event is empty. */
enum reply_state {
    REPLY_AWAITED = 1,           /* the event's ID follows */
    REPLY_SENT = 2,              /* the reply follows */
    REPLY_REFUSED = 3,           /* the text of the refusal follows */
    REPLY_REFUSED_WITH_DATA = 4, /* a map follows: `message`, and `data` or `dataOmitted` */
};

extern const struct schema schema_event_row, schema_events_row, schema_pending_event,
    schema_event_id_row, schema_question_row, schema_listening;

/* Keys in the arena, as those of state.h. */
struct bytes key_event(struct arena *arena, struct bytes namespace_name,
                       struct event_number number);
/* The place of the events_row. */
struct bytes key_events(struct arena *arena, struct bytes namespace_name);
/* sum: two of source and id. The start of `id`, which may be empty, only orders the keys. */
struct bytes key_event_id(struct arena *arena, struct bytes namespace_name, struct bytes id,
                          const uint64_t sum[2]);
/* question 0: the prefix of all of a type; type empty: of those that ask for any type. */
struct bytes key_question(struct arena *arena, struct bytes namespace_name, struct bytes type,
                          uint64_t question);
/* Of an event at a topic, in the order of their numbers. */
struct bytes key_topic_event(struct arena *arena, struct bytes namespace_name, struct topic topic,
                             struct event_number number);
/* Who listens there: a run, with the number of its listening; or a schedule, whose row says of
 * which definition. */
struct bytes key_topic_run(struct arena *arena, struct bytes namespace_name, struct topic topic,
                           struct id128 run, uint32_t number);
/* What all keys of that kind at the topic begin with; answer 0: at all topics of its question. */
struct bytes key_topic_events(struct arena *arena, struct bytes namespace_name, struct topic topic);
struct bytes key_topic_runs(struct arena *arena, struct bytes namespace_name, struct topic topic);
/* The end of a key of an event, and of a run; and what that of a run begins with. */
struct event_number key_topic_number(struct bytes key);
struct id128 key_topic_listener(struct bytes key);
struct bytes key_topic_runs_of(struct bytes key);
/* That the run has had an event; or, of a topic, up to which number it has had all there. */
struct bytes key_taken(struct arena *arena, struct id128 run, const uint64_t sum[2]);

#endif
