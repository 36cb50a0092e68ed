"""The time of a delayed start."""

import datetime


def write_start_time(time: datetime.datetime | None) -> str | None:
    if time is None:
        return None
    if not isinstance(time, datetime.datetime) or time.utcoffset() is None:
        raise TypeError(f"start_at takes a datetime with a time zone, not {time!r}")
    return time.astimezone(datetime.UTC).isoformat()
