/* Notices that a topic was recreated or truncated, and rewinds its partitions.
 *
 * librdkafka 2.0 reports no topic IDs. If the new topic has already grown past the old position,
 * the consumer continues there, and would skip the first records. So each partition has a landmark:
 * Kafka has confirmed that no record before some offset has reached some timestamp. That stays true
 * while a log only grows, expires or is compacted. A record that contradicts it is therefore new.
 *
 * The inbound thread prepares the questions and acts on the answers. The probe's thread asks them,
 * so that no record waits for that. */
#ifndef PAWL_KAFKA_RECREATION_H
#define PAWL_KAFKA_RECREATION_H

#include "programs/kafka/partition.h"

/* A zeroed one is idle. The questions belong to the probe's thread while they are ASKED. */
struct recreation_watch {
    _Atomic enum { WATCH_IDLE, WATCH_ASKED, WATCH_ANSWERED } state;
    struct buffer questions;
};

/* For the inbound thread. Blocks while Kafka checks the landmark of a newly assigned partition. */
void recreation_watch_advance(struct recreation_watch *watch, const struct partitions *partitions,
                              uint64_t now_ms);
/* For the probe's thread. Blocks. */
void recreation_watch_ask(struct recreation_watch *watch, rd_kafka_t *kafka);

#endif
