/* The summary of a segment: all that its records say but the payloads of entries. It is a file
 * beside the segment, so that a start need not read those that are full.
 *
 * 1. It is written when its segment is full. No record rests on it: one that is missing, damaged or
 *    of another content is left aside, and the segment is read. So it is never synced.
 * 2. Entries of one term are one item, with 4 bytes for each.
 * 3. It is written only after the next segment has its name. Recovery relies on that order to
 *    notice a lost newest segment.
 */
#ifndef PAWL_NODE_LOG_SUMMARY_H
#define PAWL_NODE_LOG_SUMMARY_H

#include "node/log/disk.h"
#include "node/log/format.h"

/* Zeroed: of no records yet. */
struct wal_summary {
    struct buffer file;
    size_t item; /* the newest, which the next entry may join; 0: none */
};

void wal_summary_done(struct wal_summary *summary);
/* One more record of the segment, of which only what it says counts. state: the body of a state
 * record. Without memory there will be no summary. */
void wal_summary_add(struct wal_summary *summary, const struct wal_record_header *record,
                     const uint8_t *state);

/* Keep it beside its segment, whose records end before end_record, in the place of any other one.
 * PAWL_E_IO; a full disk is no harm. */
MUST_USE enum pawl_error wal_summary_write(struct wal_summary *summary,
                                           const struct disk_port *disk,
                                           const struct wal_segment_header *segment,
                                           uint64_t end_record, struct pawl_diag *diag);
/* PAWL_E_NOT_FOUND: there is none for exactly these records. PAWL_E_IO, PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error wal_summary_read(struct wal_summary *summary, const struct disk_port *disk,
                                          const struct wal_segment_header *segment,
                                          uint64_t end_record, struct pawl_diag *diag);
MUST_USE enum pawl_error wal_summary_remove(const struct disk_port *disk, uint64_t sequence,
                                            struct pawl_diag *diag);

/* Where a reader stands; zeroed: at the beginning. */
struct wal_summary_place {
    size_t item;
    uint32_t entry; /* of the item */
};
/* The next record; it has no checksums, sequence and such. *state_out: the body of a state record.
 * False: that was all. */
bool wal_summary_next(const struct wal_summary *summary, struct wal_summary_place *place,
                      struct wal_record_header *record_out, const uint8_t **state_out);

#endif
