/* pawl def simulate: the engine in virtual time, driven by JSON lines. */
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "programs/cli/definition/commands.h"
#include "programs/common/shell/print.h"
#include "proto/large/lift.h"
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
    struct buffer response = {.limit = LARGE_BUFFER_BYTES_MAX}, text = response;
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

/* Leaves the buffer empty at the end of the input. Unlike getline, it stops at an endless line. */
static enum pawl_error line_read(struct buffer *line)
{
    buffer_reset(line);
    for (int c = 0; c != '\n' && !line->is_failed && (c = getchar_unlocked()) != EOF;)
        buffer_append(line, &(char){(char)c}, 1);
    return line->is_failed ? PAWL_E_LIMIT : PAWL_OK;
}

enum exit_code simulate_run(const struct arguments *arguments)
{
    struct simulation *simulation =
        simulation_new(zones_installed()->count > 0 ? zones_installed() : NULL);
    enum pawl_error error = simulation != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
    struct buffer line = {.limit = RESTORED_BYTES_MAX};

    while (error == PAWL_OK && (error = line_read(&line)) == PAWL_OK && line.size > 0)
        error = line_answer(simulation, buffer_bytes(&line));

    buffer_done(&line);
    simulation_free(simulation);
    if (error == PAWL_E_LIMIT)
        return error_print(arguments, error, "a line of the input exceeds 256 MiB", NULL);
    return error == PAWL_OK ? EXIT_OK : error_print(arguments, error, pawl_error_text(error), NULL);
}
