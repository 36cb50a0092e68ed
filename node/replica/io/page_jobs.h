/* What filling a node asks of the disks: a page is read where the rows are, and staged where they
 * are wanted.
 */
#ifndef PAWL_NODE_REPLICA_PAGE_JOBS_H
#define PAWL_NODE_REPLICA_PAGE_JOBS_H

#include "node/replica/base/ports.h"
#include "node/replica/io/jobs.h"

/* A walk as it travels, and as it arrives. */
struct msg_page page_of_walk(const struct walk *walk); /* the key is borrowed */
struct walk walk_of_page(const struct msg_page *page);

/* Errors of walk_read. Blocks. */
void page_job_read(const struct rows_port *rows, struct job *job);
/* PAWL_E_DISK_FULL: nothing happened; PAWL_E_IO: end the process; PAWL_E_NO_MEMORY. What is staged
 * and damaged is given up. Blocks. */
void page_job_stage(const struct staging_port *staging, struct job *job);

#endif
