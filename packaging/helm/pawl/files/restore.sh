#!/bin/bash
# Restores BACKUP_RESTORE into the first node's volume. A recreated pod runs this again.
set -euo pipefail

fetch() {
    if [[ -z $BACKUP_BUCKET ]]; then
        cat "$BACKUP_DIR/$BACKUP_RESTORE"
        return
    fi
    # rclone cat reads a missing object as an empty directory.
    found=$(rclone lsf --files-only "$BACKUP_BUCKET/$BACKUP_RESTORE" || true)
    if [[ $found != "${BACKUP_RESTORE##*/}" ]]; then
        echo "cannot find $BACKUP_RESTORE in $BACKUP_BUCKET; check backup.restore and backup.s3" >&2
        return 1
    fi
    rclone cat "$BACKUP_BUCKET/$BACKUP_RESTORE"
}

decrypt() {
    if [[ $BACKUP_RESTORE == *.age ]]; then
        age --decrypt --identity "$BACKUP_IDENTITY"
    else
        cat
    fi
}

# pawld takes the node's name and addresses from the environment.
restore=(pawl backup restore --data "$PAWLD_DATA")
# A restore is also the way back to an older image, which does not have these options.
help=$(pawl backup restore --help)
[[ $help != *--once* ]] || restore+=(--once)
[[ $BACKUP_RESUME == true || $help != *--paused* ]] || restore+=(--paused)
[[ $BACKUP_RESUME != true || $help != *--resume* ]] || restore+=(--resume)

if [[ ${BACKUP_RESTORE%.age} == *.tar ]]; then
    fetch | decrypt | tar --extract --directory "$BACKUP_SCRATCH"
    backup=$BACKUP_SCRATCH/backup
    [[ -e $backup ]] || backup+=.missing-files
    "${restore[@]}" - <"$backup"

    # The repetition adds the files. The node starts without those that the backup is missing.
    ln -sfn "${BACKUP_STORE:?this backup has files; set files.claim}" "$PAWLD_DATA/files"
    "${restore[@]}" "$backup" || [[ $backup == *.missing-files ]]
    rm "$PAWLD_DATA/files"
elif [[ $BACKUP_RESTORE == *.age || -n $BACKUP_BUCKET ]]; then
    fetch | decrypt | "${restore[@]}" -
else
    "${restore[@]}" "$BACKUP_DIR/$BACKUP_RESTORE"
fi
