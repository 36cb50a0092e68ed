#!/usr/bin/env bash
# Archives the audit log, and each NAMESPACE=AGE of ARCHIVE_AFTER. One failure stops no other step.
set -u
read -ra pairs <<<"$ARCHIVE_AFTER"
status=0

# This comes before any use of the volume, which may hang.
for pair in "${pairs[@]}"; do
    pawl retention suspend -n "${pair%=*}" >/dev/null || status=1
done

pawl audit --archive "$ARCHIVE_DIR/_audit" || status=1
for pair in "${pairs[@]}"; do
    pawl archive "$ARCHIVE_DIR/${pair%=*}" -n "${pair%=*}" --older-than "${pair#*=}" \
        --names standard ${PAWL_FILES:+--with-files} || status=1
done
exit "$status"
