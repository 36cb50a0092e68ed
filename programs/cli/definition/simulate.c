/* pawl def simulate: the engine in virtual time, driven by JSON lines. */
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "programs/cli/definition/commands.h"
#include "programs/common/shell/print.h"
#include "proto/text/json.h"
#include "runtime/clock.h"
#include "runtime/zones.h"
#include "workflow/trial/simulation.h"

static void system_time_give(struct simulation *simulation)
{
    const time_t now = (time_t)(clock_wall_ms() / 1000);
    struct tm local;
    const long zone_s = localtime_r(&now, &local) != NULL ? local.tm_gmtoff : 0;
    simulation_set_system_time(simulation, now, (int32_t)zone_s);
}

static enum pawl_error line_answer(struct simulation *simulation, struct bytes line)
{
    struct buffer response = {0}, text = {0};
    system_time_give(simulation);
    simulation_ask(simulation, line, &response);
    if (!response.is_failed)
        json_write(buffer_bytes(&response), JSON_COMPACT, &text);
    buffer_append(&text, "\n", 1);

    const bool is_failed = response.is_failed || text.is_failed;
    if (!is_failed) {
        fwrite(text.data, 1, text.size, stdout);
        fflush(stdout);
    }
    buffer_done(&text);
    buffer_done(&response);
    return is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

enum exit_code simulate_run(const struct arguments *arguments)
{
    struct simulation *simulation =
        simulation_new(zones_installed()->count > 0 ? zones_installed() : NULL);
    enum pawl_error error = simulation != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
    char *line = NULL;
    size_t capacity = 0;

    for (ssize_t size; error == PAWL_OK && (size = getline(&line, &capacity, stdin)) > 0;)
        error = line_answer(simulation, bytes_of(line, (size_t)size));

    free(line);
    simulation_free(simulation);
    return error == PAWL_OK ? EXIT_OK : error_print(arguments, error, pawl_error_text(error), NULL);
}
