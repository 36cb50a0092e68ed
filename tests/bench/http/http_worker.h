/* An HTTP worker that completes each step of the benchmark's workflow with its input. */
#ifndef PAWL_BENCH_HTTP_WORKER_H
#define PAWL_BENCH_HTTP_WORKER_H

/* Starts polling; http_run drives the worker from then on. */
void http_worker_start(unsigned slots);

#endif
