#!/bin/bash
# The backup job. It works in BACKUP_DIR, and stores the result there or in BACKUP_BUCKET.
# A backup gets its name, and older ones are deleted, only after every step has succeeded.
set -euo pipefail
umask 077
cd "$BACKUP_DIR"
exec 9>>"$BACKUP_NAME.lock"
flock 9
work=$BACKUP_NAME.incomplete
rm -rf "$work"
mkdir "$work"
trap 'rm -rf "$work"' EXIT
trap 'exit 143' TERM

name=${BACKUP_NAME}_$(date -u +%Y%m%dT%H%M%SZ) suffix=''
series=.pawl status=0
# PAWL_FILES is set only for a claim. An older image has no option to omit a bucket's files.
omit=()
[[ -n ${PAWL_FILES-} || $(pawl backup create --help) != *--without-files* ]] ||
    omit=(--without-files)
pawl backup create "$work/backup" "${omit[@]}" || status=$?
if ((status == 0)); then
    pawl -o json backup verify "$work/backup" "${omit[@]}" | tee "$work/report"
else
    # A backup without all its files is stored too, in a series of its own, but the job fails.
    [[ -e $work/backup.missing-files ]] || exit "$status"
    pawl -o json backup inspect - <"$work/backup.missing-files" | tee "$work/report"
    series=.missing-files
fi

if [[ -d $work/backup.files ]] || ((status != 0)); then
    (cd "$work" && tar --create --remove-files --file bundle backup*)
    mv "$work/bundle" "$work/backup"
    suffix=.tar
fi
if [[ -n $BACKUP_RECIPIENTS ]]; then
    age --recipients-file - --output "$work/encrypted" "$work/backup" <<<"$BACKUP_RECIPIENTS"
    mv "$work/encrypted" "$work/backup"
    suffix+=.age
fi

# Reads names, and prints those of the expired backups. The new one is never among them, even if
# the clock was set back.
expired() {
    sed -En "/^$name/d; /^${BACKUP_NAME}_[0-9]{8}T[0-9]{6}Z$series(\.tar)?(\.age)?\$/p" |
        sort | head -n "-$((BACKUP_KEEP - 1))"
}

if [[ -z $BACKUP_BUCKET ]]; then
    sync "$work/backup"
    mv "$work/backup" "$name$series$suffix"
    sync .
    printf '%s\n' * | expired | xargs -r rm -v
    echo backups: "$BACKUP_NAME"_*Z.*
    exit "$status"
fi

# An empty cluster that forms after a loss has another ID, so it never deletes the good backups.
series=_$(grep -oP '"cluster(Id)?":"\K[0-9a-f]{8}' "$work/report")$series
# S3 checks each part's checksum, and creates the object only when the upload is complete.
rclone copyto "$work/backup" "$BACKUP_BUCKET/$name$series$suffix"
if [[ $BACKUP_PRUNE == true ]]; then
    rclone lsf "$BACKUP_BUCKET" | expired | while read -r old; do
        rclone deletefile "$BACKUP_BUCKET/$old"
        echo "removed '$old'"
    done
fi
rclone lsf --include "/${BACKUP_NAME}_*" "$BACKUP_BUCKET" | xargs echo backups:
exit "$status"
