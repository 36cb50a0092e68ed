#include "programs/cli/dev_demo.h"

#include <sodium.h>
#include <stdio.h>

#include "client/open.h"
#include "client/pawl.h"
#include "programs/cli/process/thread.h"
#include "programs/common/shell/session.h"
#include "proto/value/value.h"

enum {
    /* A start is rejected while its id is open, so the ids bound the open workflows. */
    ORDER_IDS = 1000,
    REFUND_IDS = 40,
    ORDERS_PER_REFUND = 10,
    FIRST_ORDERS = 12,
    FIRST_REFUNDS = 8,
    INTERVAL_MS = 1000,
    RETENTION_S = 3600,
    TEXT_BYTES = 512,
};

/* The build embeds the definitions, in the order of their deployment. NULL ends the list. */
extern const char *const dev_demo_definitions[];

/* ---- workers ---- */

struct step {
    const char *type;
    uint32_t typical_ms;
    const char *id_member; /* of the output; NULL: the output is {"ok": true} */
    /* Returns true after it has failed the task. NULL: the step always succeeds. */
    bool (*fails)(struct pawl_task *task);
};

static bool argument_starts_with(const struct pawl_task *task, const char *name, const char *prefix)
{
    size_t size;
    const void *input = pawl_task_input_msgpack(task, &size);
    return bytes_have_prefix(value_map_string(bytes_of(input, size), bytes_string(name)),
                             bytes_string(prefix));
}

static bool fail(struct pawl_task *task, const char *type, uint32_t status, const char *detail)
{
    (void)pawl_task_fail(task, type, status, detail, status < 500);
    return true;
}

static bool charge_fails(struct pawl_task *task)
{
    if (argument_starts_with(task, "card", "declined-"))
        return fail(task, "https://example.com/errors/card-declined", 402,
                    "the bank declined the card");
    return argument_starts_with(task, "card", "flaky-") && pawl_task_attempt(task) <= 2 &&
           fail(task, "communication", 503, "the bank did not respond");
}

static bool find_fails(struct pawl_task *task)
{
    return !argument_starts_with(task, "orderId", "order-") &&
           fail(task, "validation", 404, "there is no order with this ID");
}

static bool transfer_fails(struct pawl_task *task)
{
    const struct pawl_problem rejection = {.size = sizeof rejection,
                                           .type = "communication",
                                           .status = 502,
                                           .detail =
                                               "the bank rejected the transfer: account closed",
                                           .effect = PAWL_EFFECT_NONE};
    if (!argument_starts_with(task, "account", "closed-"))
        return false;
    (void)pawl_task_fail_as(task, &rejection, NULL);
    return true;
}

static enum pawl_task_state step_run(struct pawl_task *task, void *user)
{
    const struct step *step = user;
    char output[TEXT_BYTES] = "{\"ok\": true}";
    pause_ms(step->typical_ms / 2 + randombytes_uniform(step->typical_ms));
    if (step->fails != NULL && step->fails(task))
        return PAWL_TASK_DONE;
    if (step->id_member != NULL)
        snprintf(output, sizeof output, "{\"%s\": \"%08x\"}", step->id_member,
                 (unsigned)randombytes_random());
    (void)pawl_task_complete_json(task, output, NULL);
    return PAWL_TASK_DONE;
}

enum { SERVICE_STEPS_MAX = 4 };

/* No service has voucher.issue, so that one queue has no worker. */
static struct service {
    const char *name;
    struct step steps[SERVICE_STEPS_MAX];
    struct pawl *pawl;
    struct pawl_worker *worker;
} services[] = {
    {.name = "inventory",
     .steps = {{"inventory.reserve", 80, "reservationId", NULL},
               {"inventory.release", 60, NULL, NULL},
               {"inventory.count", 900, NULL, NULL}}},
    {.name = "payment",
     .steps = {{"payment.charge", 400, "paymentId", charge_fails},
               {"payment.refund", 300, NULL, NULL},
               {"bank.transfer", 500, "transferId", transfer_fails}}},
    {.name = "back-office",
     .steps = {{"review.approve", 4000, NULL, NULL},
               {"shipping.book", 250, "trackingId", NULL},
               {"order.find", 50, NULL, find_fails},
               {"mail.send", 120, "messageId", NULL}}},
};

static enum pawl_error demo_open(const char *connection, const char *name, struct pawl **pawl_out,
                                 struct pawl_diag *diag)
{
    const struct pawl_options options = {.size = sizeof options,
                                         .connection = connection,
                                         .namespace_name = DEV_DEMO_NAMESPACE,
                                         .name = name};
    return handle_open_raw(&options, pawl_out, diag);
}

static enum pawl_error service_start(struct service *service, const char *connection,
                                     struct pawl_diag *diag)
{
    const struct pawl_worker_options options = {.size = sizeof options, .concurrency = 8};
    TRY(demo_open(connection, service->name, &service->pawl, diag));
    TRY(pawl_worker_new(service->pawl, &options, &service->worker, diag));
    for (size_t i = 0; i < SERVICE_STEPS_MAX && service->steps[i].type != NULL; i++)
        TRY(pawl_worker_handle(service->worker, service->steps[i].type, step_run,
                               &service->steps[i], diag));
    return pawl_worker_start(service->worker, diag);
}

/* ---- traffic ---- */

static const struct customer {
    const char *name, *city, *country;
} customers[] = {
    {"acme", "Cork", "IE"},       {"northwind", "Aarhus", "DK"}, {"globex", "Lyon", "FR"},
    {"initech", "Leipzig", "DE"}, {"contoso", "Bremen", "DE"},
};

static const struct customer *random_customer(void)
{
    return &customers[randombytes_uniform(sizeof customers / sizeof customers[0])];
}

/* The IDs recur. Ignores errors: the id may be open, or the user may be killing nodes. */
static void workflow_start(struct pawl *pawl, const char *definition, uint32_t number,
                           const char *input, const char *attributes)
{
    char id[TEXT_BYTES];
    snprintf(id, sizeof id, "%s-%u", definition, number);
    const struct pawl_start start = {.size = sizeof start,
                                     .definition = definition,
                                     .workflow_id = id,
                                     .on_reuse = PAWL_REUSE_ALLOW,
                                     .input_json = input,
                                     .attributes_json = attributes};
    (void)pawl_start(pawl, &start, NULL, NULL);
}

static void order_start(struct pawl *pawl, uint32_t sequence)
{
    char input[TEXT_BYTES], attributes[TEXT_BYTES];
    const struct customer *customer = random_customer();
    const uint32_t number = 1000 + sequence % ORDER_IDS, total = 20 + randombytes_uniform(1200);
    const bool is_declined = sequence % 11 == 3;
    const char *card = is_declined ? "declined" : sequence % 7 == 2 ? "flaky" : "4000";
    snprintf(input, sizeof input,
             "{\"orderId\": \"order-%u\", \"items\": [{\"sku\": \"sku-%03u\", \"qty\": %u}],"
             " \"total\": %u, \"card\": \"%s-%u\", \"address\": {\"city\": \"%s\"},"
             " \"settle\": \"PT%uS\"}",
             number, randombytes_uniform(60), 1 + randombytes_uniform(3), total, card, number,
             customer->city, 1 + randombytes_uniform(6));
    snprintf(attributes, sizeof attributes,
             "{\"customer\": \"%s\", \"country\": \"%s\", \"total\": %u, \"declined\": %s}",
             customer->name, customer->country, total, is_declined ? "true" : "false");
    workflow_start(pawl, "order", number, input, attributes);
}

/* The number decides the outcome, as examples/demo/README.md describes. */
static void refund_start(struct pawl *pawl, uint32_t sequence)
{
    char input[TEXT_BYTES];
    const uint32_t number = 1 + sequence % REFUND_IDS;
    snprintf(input, sizeof input,
             "{\"orderId\": \"%s-%u\", \"customer\": \"%s\", \"amount\": %u,"
             " \"account\": \"%s-%u\", \"method\": \"%s\"}",
             number % 20 == 3 ? "ordr" : "order", 900 + number, random_customer()->name,
             (number % 5 == 1 ? 250 : 10) + randombytes_uniform(150),
             number % 20 == 2 ? "closed" : "DE02", 4400 + number,
             number == 4 ? "voucher" : "transfer");
    workflow_start(pawl, "refund", number, input, NULL);
}

/* Each waits for a decision in the inbox. */
static void expenses_start(struct pawl *pawl)
{
    static const char *const inputs[] = {
        "{\"employee\": \"sales@example.com\", \"purpose\": \"a trade fair\", \"receipts\":"
        " [{\"item\": \"Train to Lyon\", \"amount\": 184}, {\"item\": \"Hotel\", \"amount\": "
        "260}]}",
        "{\"employee\": \"warehouse@example.com\", \"purpose\": \"safety equipment\", \"receipts\":"
        " [{\"item\": \"Gloves\", \"amount\": 38.5}]}",
        "{\"employee\": \"support@example.com\", \"purpose\": \"a course\", \"receipts\":"
        " [{\"item\": \"Course fee\", \"amount\": 900}]}",
    };
    for (uint32_t i = 0; i < sizeof inputs / sizeof inputs[0]; i++)
        workflow_start(pawl, "expense", 1 + i, inputs[i], NULL);
}

/* The fixed IDs keep a restart on the same day from submitting them again. */
static void requests_submit(struct pawl *pawl)
{
    static const struct {
        const char *id, *input;
    } requests[] = {
        {"00000000-0000-4000-8000-000000000001",
         "{\"item\": \"Laptop\", \"quantity\": 2, \"price\": 1250}"},
        {"00000000-0000-4000-8000-000000000002",
         "{\"item\": \"Label printer\", \"quantity\": 3, \"price\": 219.9}"},
        {"00000000-0000-4000-8000-000000000003",
         "{\"item\": \"Headset\", \"quantity\": 1, \"price\": 60}"},
    };
    for (size_t i = 0; i < sizeof requests / sizeof requests[0]; i++) {
        const struct pawl_request_submit submit = {.size = sizeof submit,
                                                   .definition = "equipment",
                                                   .input_json = requests[i].input,
                                                   .request_id = requests[i].id};
        (void)pawl_request_submit(pawl, &submit, NULL, NULL);
    }
}

static void *traffic_run(void *pawl)
{
    for (uint32_t tick = 1;; tick++) {
        pause_ms(INTERVAL_MS / 2 + randombytes_uniform(INTERVAL_MS));
        order_start(pawl, FIRST_ORDERS + tick - 1);
        if (tick % ORDERS_PER_REFUND == 0)
            refund_start(pawl, FIRST_REFUNDS + tick / ORDERS_PER_REFUND - 1);
    }
    return NULL;
}

/* ---- set-up ---- */

/* A directory of an earlier release keeps its definitions. */
static enum pawl_error demo_deploy(struct pawl *pawl, const char *source, struct pawl_diag *diag)
{
    const enum pawl_error error = pawl_deploy(pawl, source, NULL, diag);
    return error == PAWL_E_EXISTS ? PAWL_OK : error;
}

static enum pawl_error namespace_prepare(struct pawl *pawl, struct pawl_diag *diag)
{
    const struct pawl_retention retention = {.size = sizeof retention, .keep_s = RETENTION_S};
    const struct pawl_limit limit = {
        .size = sizeof limit,
        .type = "payment.charge",
        .act = PAWL_LIMIT_SET,
        .limits_json = "{\"running\": 4, \"rate\": \"20/s\", \"breaker\": {\"failures\": 20}}"};
    for (size_t i = 0; dev_demo_definitions[i] != NULL; i++)
        TRY(demo_deploy(pawl, dev_demo_definitions[i], diag));
    TRY(pawl_retention_set(pawl, &retention, NULL, diag));
    return pawl_limit(pawl, &limit, NULL, diag);
}

/* Gives the schedule a last run, and the list of batches an entry. Errors are ignored, because
 * the user may have replaced the definitions in a kept data directory. */
static void operations_seed(struct pawl *pawl)
{
    const struct pawl_schedule trigger = {
        .size = sizeof trigger, .definition = "restock", .act = PAWL_SCHEDULE_TRIGGER};
    const struct pawl_batch batch = {.size = sizeof batch,
                                     .act = PAWL_BATCH_BEGIN,
                                     .asks = PAWL_ACT_CANCEL,
                                     .query = "@workflowId = refund-6",
                                     .reason = "duplicate request"};
    (void)pawl_schedule(pawl, &trigger, NULL, NULL);
    (void)pawl_batch(pawl, &batch, NULL, NULL);
}

enum pawl_error dev_demo_start(const char *connection, struct pawl_diag *diag)
{
    static struct pawl *pawl;
    TRY(demo_open(connection, "storefront", &pawl, diag));
    TRY(namespace_prepare(pawl, diag));
    for (size_t i = 0; i < sizeof services / sizeof services[0]; i++)
        TRY(service_start(&services[i], connection, diag));
    for (uint32_t i = 0; i < FIRST_REFUNDS; i++)
        refund_start(pawl, i);
    for (uint32_t i = 0; i < FIRST_ORDERS; i++)
        order_start(pawl, i);
    expenses_start(pawl);
    requests_submit(pawl);
    operations_seed(pawl);
    if (thread_start_detached(traffic_run, pawl) != 0)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "cannot create a thread");
    return PAWL_OK;
}
