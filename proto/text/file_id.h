/* The ID of a stored file: 64 hexadecimal digits in three parts. Pure.
 *
 *   24  a keyed hash of the namespace and the content, so that nobody can guess the ID
 *   16  the start of the content's SHA-256, so that a reader needs only the ID to detect corruption
 *   24  a hash of the first two parts and of the name of the credential that uploaded the file
 *
 * The last part lets a node tell without a key or the store whether a caller submits its own file:
 * with another name, the same first parts make the ID of a file that does not exist. */
#ifndef PAWL_PROTO_FILE_ID_H
#define PAWL_PROTO_FILE_ID_H

#include "proto/base/bytes.h"

/* The empty file NAMESPACE/.erased-ID tells backups that a missing file was deleted, not lost. */
#define FILE_ERASED_PREFIX ".erased-"
/* This empty file marks a namespace in which every deletion has left one. 0.5.0 left none. */
#define FILE_ERASURES_MARK ".records-erasures"

#define FILE_MEMBER "$file" /* of a reference; its value is NAMESPACE/ID */

enum { FILE_ID_DIGITS = 64, FILE_KEY_BYTES = 32, FILE_HASH_BYTES = 32 };

/* `owner` is empty for a file that a step or a webhook stores. */
void file_id_make(const uint8_t key[FILE_KEY_BYTES], struct bytes space,
                  const uint8_t sha256[FILE_HASH_BYTES], struct bytes owner,
                  char id_out[FILE_ID_DIGITS + 1]);
bool file_id_is_valid(struct bytes id);
/* These take a valid ID. */
bool file_id_fits_content(struct bytes id, const uint8_t sha256[FILE_HASH_BYTES]);
bool file_id_fits_owner(struct bytes id, struct bytes owner);
bool file_id_fits_key(struct bytes id, const uint8_t key[FILE_KEY_BYTES], struct bytes space,
                      const uint8_t sha256[FILE_HASH_BYTES]);
/* Finds the member `sha256` that belongs to the ID, in any stretch of an encoded value. */
bool file_id_find_hash(struct bytes id, struct bytes encoded, struct bytes *hex_out);

/* Returns whether a namespace can be the name of a folder of the store. */
bool file_space_is_valid(struct bytes space);
/* Returns false unless the text is NAMESPACE/ID. */
bool file_path_split(struct bytes path, struct bytes *space_out, struct bytes *id_out);

/* Finds the next reference at any depth of a value, and returns its NAMESPACE/ID. `rest` starts as
 * the whole value. */
bool file_path_next(struct bytes *rest, struct bytes *path_out);
/* The same in any stretch of bytes that embeds encoded values, such as a row. */
bool file_path_search(struct bytes *rest, struct bytes *path_out);
/* Returns whether the value has a reference to NAMESPACE/ID. A string that spells it is none. */
bool file_path_is_in(struct bytes value, struct bytes path);

#endif
