/* The work of one request on the file store. That work blocks, so it runs on a thread of its own.
 *
 * 1. While `is_busy`, only that thread uses the members from `reference` on.
 * 2. The request may end at any time. The thread then finishes its step, and frees the job.
 */
#ifndef PAWL_GATEWAY_FILE_JOB_H
#define PAWL_GATEWAY_FILE_JOB_H

#include <pthread.h>

#include "programs/common/files/store.h"
#include "programs/gateway/http/exchange.h"
#include "proto/messages/rights.h"

enum { FILE_CHUNK_BYTES = 512 << 10 };

struct file_job;
typedef enum pawl_error (*file_step)(struct file_job *job);

struct file_job {
    struct request *request;
    struct share_claim share;
    struct watch finished;
    request_handler on_finished;
    bool is_busy;
    bool is_wanted;         /* a download's client has taken all that was read */
    struct buffer received; /* the next chunk of an upload */

    pthread_mutex_t mutex; /* over the next three */
    pthread_cond_t changed;
    file_step step;
    enum pawl_error error;
    bool is_abandoned;

    struct file_reference reference;
    char owner[NAME_BYTES_MAX + 1];
    struct pawl *pawl; /* of a deletion that must search the cluster first */
    struct file_store *store;
    struct file_reader *reader;
    struct file_writer *writer;
    struct buffer chunk;
    struct pawl_diag diag;
};

/* Becomes request->state. Returns NULL after failing the request. */
struct file_job *file_job_new(struct request *request);
/* Runs the step, and then `on_finished`. An error of the step fails the request instead. */
void file_job_run(struct file_job *job, file_step step, request_handler on_finished);
/* Closes the store when the last job has cleaned up, unless that takes too long. */
void file_jobs_close(struct file_store *store);

/* Checks an answer of pawl_whoami for any of the verbs, which end with VERB_NONE. Returns false
 * after failing the request. */
bool files_permit(struct request *request, struct pawl_answer *whoami, const enum verb *verbs);

#endif
