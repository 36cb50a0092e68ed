/* The floor under many workers: a server that only returns encrypted frames, and clients with a
 * thread and a connection each, which wait as libpawl does.
 *
 *   echo CONNECTIONS FRAMES_IN_FLIGHT SECONDS
 *
 * Prints one line of JSON. The first second is not counted.
 */
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "tests/bench/load/load.h"
#include "wire/wire.h"

enum { BODY_BYTES = 350 /* about an assignment or a report */, DIAL_MS = 10000, WAIT_MS = 1000 };

struct clients {
    char address[32];
    unsigned frames_each;
    _Atomic uint64_t exchange_count;
};

static struct wire_keys keys_make(void)
{
    const struct noise_key secret = {{1}};
    return (struct wire_keys){.plane = PLANE_CLIENT, .self = noise_keys_of(&secret)};
}

static struct wire *wire_open(void)
{
    struct wire *wire;
    struct pawl_diag diag = {0};
    if (wire_new(NULL, &wire, &diag) != PAWL_OK)
        load_die("cannot start", diag.text);
    return wire;
}

/* Returns the number of frames that it has sent back. */
static uint64_t frames_return(struct wire *wire)
{
    const struct wire_event *events;
    const size_t count = wire_take(wire, &events);
    uint64_t frame_count = 0;
    for (size_t i = 0; i < count; i++)
        if (events[i].kind == WIRE_FRAME)
            frame_count += wire_send(wire, events[i].connection, events[i].type, events[i].body);
    wire_flush(wire);
    return frame_count;
}

static _Noreturn void server_run(int port_fd)
{
    const struct wire_keys keys = keys_make();
    struct wire *wire = wire_open();
    struct pawl_diag diag = {0};
    uint16_t port;
    if (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || !wire_meet(wire, &keys) ||
        wire_listen(wire, "127.0.0.1:0", 0, &port, &diag) != PAWL_OK ||
        write(port_fd, &port, sizeof port) != sizeof port)
        load_die("cannot listen", diag.text);
    for (;;) {
        (void)poll(&(struct pollfd){.fd = wire_fd(wire), .events = POLLIN}, 1, -1);
        (void)frames_return(wire);
    }
}

static void *client_run(void *self)
{
    static const uint8_t body[BODY_BYTES];
    struct clients *clients = self;
    const struct wire_keys keys = keys_make();
    struct wire *wire = wire_open();
    const uint64_t connection = wire_dial(wire, bytes_string(clients->address), 0, DIAL_MS, &keys);
    for (unsigned i = 0; i < clients->frames_each; i++)
        if (!wire_send(wire, connection, 1, bytes_of(body, sizeof body)))
            load_die("cannot send", "the connection is closed");
    for (;;) {
        wire_wait(wire, WAIT_MS);
        atomic_fetch_add(&clients->exchange_count, frames_return(wire));
    }
    return NULL;
}

/* Forks before nng exists, since its threads do not survive a fork. */
static pid_t server_start(char address_out[32])
{
    int fds[2];
    uint16_t port;
    const pid_t server = pipe(fds) == 0 ? fork() : -1;
    if (server == 0)
        server_run(fds[1]);
    if (server < 0 || close(fds[1]) != 0 || read(fds[0], &port, sizeof port) != sizeof port)
        load_die("cannot start the server", "it has not reported a port");
    snprintf(address_out, 32, "127.0.0.1:%u", port);
    return server;
}

static void measure(pid_t server, const struct clients *clients, unsigned seconds)
{
    const uint64_t begin_us = load_now_us(), begin_count = clients->exchange_count;
    const uint64_t server_us = load_process_us(server), client_us = load_process_us(getpid());
    sleep(seconds);
    const double count = (double)(clients->exchange_count - begin_count);
    if (count == 0)
        load_die("cannot measure", "no frame was returned");
    printf("{\"exchanges_per_s\":%.0f,\"cpu_us_per_exchange\":{\"server\":%.1f,\"client\":%.1f}}\n",
           count * 1e6 / (double)(load_now_us() - begin_us),
           (double)(load_process_us(server) - server_us) / count,
           (double)(load_process_us(getpid()) - client_us) / count);
    fflush(stdout);
}

int main(int argc, char **argv)
{
    static struct clients clients;
    unsigned numbers[3] = {0};
    for (int i = 0; i < 3 && argc == 4; i++)
        numbers[i] = (unsigned)strtoul(argv[i + 1], NULL, 10);
    if (numbers[0] == 0 || numbers[1] == 0 || numbers[2] == 0)
        load_die("usage", "echo CONNECTIONS FRAMES_IN_FLIGHT SECONDS");
    clients.frames_each = (numbers[1] + numbers[0] - 1) / numbers[0];
    const pid_t server = server_start(clients.address);
    for (unsigned i = 0; i < numbers[0]; i++) {
        pthread_t thread;
        if (pthread_create(&thread, NULL, client_run, &clients) != 0)
            load_die("cannot start a client", "no thread");
    }
    sleep(1);
    measure(server, &clients, numbers[2]);
    _exit(EXIT_SUCCESS); /* the clients are still running */
}
