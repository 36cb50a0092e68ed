/* Places an order, approves it, and waits until it ships. Usage: order ID ADDRESS */
#include <pawl_client.h>
#include <stdio.h>

static enum pawl_error place(struct pawl *pawl, const char *id, const char *address,
                             struct pawl_diag *diag)
{
    struct pawl_builder *input = pawl_builder_new();
    pawl_put_string(input, "item", "book");
    pawl_put_int(input, "amount", 50);
    pawl_put_string(input, "address", address);

    struct pawl_start start = {.size = sizeof start,
                               .definition = "order",
                               .workflow_id = id,
                               .on_conflict = PAWL_CONFLICT_FAIL,
                               .on_reuse = PAWL_REUSE_REJECT};
    enum pawl_error error = pawl_builder_json(input, &start.input_json, diag);
    if (error == PAWL_OK)
        error = pawl_start(pawl, &start, NULL, diag);
    pawl_builder_free(input);
    return error == PAWL_E_EXISTS || error == PAWL_E_CONFLICT ? PAWL_OK : error; /* placed before */
}

static enum pawl_error approve(struct pawl *pawl, const char *id, struct pawl_diag *diag)
{
    const struct pawl_publish approval = {
        .size = sizeof approval, .type = "approved", .id = id, .workflow_id = id};
    const enum pawl_error error = pawl_publish(pawl, &approval, NULL, diag);
    return error == PAWL_E_CONFLICT ? PAWL_OK : error; /* the order has already finished */
}

static enum pawl_error await(struct pawl *pawl, const char *id, struct pawl_diag *diag)
{
    const struct pawl_target target = {.size = sizeof target, .workflow_id = id};
    struct pawl_answer *output;
    const char *address;
    enum pawl_error error = pawl_result(pawl, &target, &output, diag);
    if (error == PAWL_OK) {
        error = pawl_answer_get_string(output, &address, "shippedTo");
        if (error == PAWL_OK)
            printf("%s: shipped to %s\n", id, address);
        else
            snprintf(diag->text, sizeof diag->text, "%s", pawl_answer_path_error(output));
    }
    pawl_answer_free(output);
    return error;
}

int main(int count, char **words)
{
    if (count != 3) {
        fputs("usage: order ID ADDRESS\n", stderr);
        return 2;
    }

    struct pawl *pawl = NULL;
    struct pawl_diag diag;
    const bool has_failed = pawl_open(NULL, &pawl, &diag) ||
                            place(pawl, words[1], words[2], &diag) ||
                            approve(pawl, words[1], &diag) || await(pawl, words[1], &diag);
    if (has_failed)
        fprintf(stderr, "order: %s\n", diag.text);
    pawl_close(pawl);
    return has_failed;
}
