/* A step that a connector carries out: what it is given, what it takes from there, and what is told
 * of it when it fails. */
#ifndef PAWL_CONNECT_CALL_H
#define PAWL_CONNECT_CALL_H

#include <stdatomic.h>

#include "programs/common/exec/running.h"
#include "programs/connect/call/answer.h"
#include "programs/connect/call/effect.h"
#include "programs/connect/call/reach.h"
#include "programs/connect/call/secrets.h"

struct client;
struct file_store;
struct http_settings;
struct kept;
struct kept_lock;
struct model_files;
struct outage;
struct stream;

enum http_result {
    HTTP_RESULT_2XX,
    HTTP_RESULT_3XX,
    HTTP_RESULT_4XX,
    HTTP_RESULT_5XX,
    HTTP_RESULT_FAILED,  /* no complete response arrived */
    HTTP_RESULT_BLOCKED, /* by the address check */
    HTTP_RESULT_COUNT,
};

/* What all steps share. */
struct connector {
    const char *secrets; /* a directory; NULL: none */
    const char *callback_url; /* the public address of pawl hooks; NULL: none */
    struct reach reach;
    bool serves_mcp_stdio;
    const struct http_settings *http; /* NULL: none */
    struct file_store *store;
    _Atomic(struct pawl *) pawl; /* the session; NULL: it is not open yet */
    _Atomic uint64_t http_results[HTTP_RESULT_COUNT];
    struct running_list running;
    pthread_mutex_t mutex;   /* over what follows */
    /* The free ones, by call->is_resource: a reused connection skips the address check. */
    struct client *clients[2];
    struct kept *kept;       /* answers for other steps, the newest first */
    struct kept_lock *locks; /* cache entries that a call is fetching */
    pthread_cond_t unlocked;
    pthread_cond_t troubled; /* a login was rejected, an outage has begun, or a watch must stop */
};

#define CONNECTOR_EMPTY                                                                            \
    {                                                                                              \
        .running = RUNNING_LIST_EMPTY, .mutex = PTHREAD_MUTEX_INITIALIZER,                         \
        .unlocked = PTHREAD_COND_INITIALIZER, .troubled = PTHREAD_COND_INITIALIZER                 \
    }

/* The latest response to the step's own request, never one to its login. */
struct step_response {
    struct answer answer;      /* status 0: none */
    struct bytes message;      /* in place of that, a parsed reply of MCP */
    struct bytes failed_items; /* a list of positions in a batch; empty: none */
};

struct call {
    struct connector *connector;
    struct pawl_task *task; /* NULL: no step asks, but a person */
    const char *probed_type; /* without a task: the type whose login is checked, or NULL */
    struct outage *outage;   /* of its resource; NULL: it has none */
    struct running running;
    struct arena arena; /* of all that is taken for it */
    struct masks masks;
    size_t secret_count;    /* of the masks, the first come from the definition's secrets */
    struct masks carried;   /* the secrets that were sent, which a result must not repeat */
    struct bytes arguments; /* with their secrets */
    bool is_ended;          /* the task has been told already */
    bool is_returned;       /* it has had no effect, and is left to a worker that can log in */
    bool is_sealed;         /* TLS alone, but to whom the operator has named */
    bool is_resource;       /* the resource file names its address, which needs no --allow */
    bool has_succeeded;     /* the service or program has: only the result can still fail */
    bool is_unconfirmed;    /* a redirect of this write did not lead to its result */
    bool is_unrepeatable;   /* at most once, although the definition does not say so */
    bool has_streamed;      /* followers have received text of this attempt */
    struct stream *streams; /* which may have open files; see streams_close */
    struct model_files *model_files; /* NULL: none */
    struct effect effect;
    const struct answer *acceptance; /* the HTTP response by which the effect is done, or NULL */
    struct step_response response;
    enum {
        PRIVACY_NONE,
        PRIVACY_UNANSWERED, /* the step is `sensitive`, and no error can quote its response yet */
        PRIVACY_ANSWERED,
        PRIVACY_REDUCED, /* its result is only the output */
    } privacy;
    struct pawl_problem problem;
    char detail[4096];
};

/* Note why it fails; no secret is in the text afterwards. type: the last word of a standard one.
 * Returns PAWL_E_EXPRESSION, which here is a problem that has been noted. The types communication,
 * timeout and runtime are retryable; only a policy retries the others. */
enum pawl_error call_fail(struct call *call, const char *type, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* The same for what no other attempt changes. */
enum pawl_error call_refuse(struct call *call, const char *type, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Returns `text` for an error message: masked first and then shortened, so that no part of a
 * secret remains. The result is in the call's arena. */
const char *call_quote(struct call *call, struct bytes text);
/* Returns true if `text` has one of the definition's secrets, and is not only workflow data. */
bool call_has_secret_in(const struct call *call, struct bytes text);
/* Returns true if nothing waits for the step any more, or if this worker has to stop. */
bool call_is_cancelled(struct call *call);
/* Waits until the step may hold that much of a result. Returns false if it is cancelled first. */
bool call_await_memory(struct call *call, size_t bytes);
/* Returns true if the definition says that the step has an effect, even if it looks like a read. */
bool call_declares_effect(const struct call *call);
/* Returns true if the step must not be sent again once it may have had an effect. */
bool call_is_at_most_once(const struct call *call);
/* Returns false if the effect so far forbids sending the step's request again. */
bool call_can_repeat(const struct call *call);

#endif
