"""Statistics of runs that started over more than a day, and on both sides of midnight."""
import datetime
import os
import pathlib
import zoneinfo

import pytest

from cluster import wait_until
from contract import Api
from gateway import Gateway
from stats import Stats, current

SHIFT = """document: { dsl: '1.0.3', namespace: shop, name: shift, version: '1.0.0' }
do: [work: { listen: { to: { one: { with: { type: over }, correlate: {} } } } }]
"""
# It has no summer time, and its days begin in the middle of an hour of UTC.
ZONE = zoneinfo.ZoneInfo('Asia/Kolkata')
DAY, HOUR, MINUTE = (datetime.timedelta(minutes=count) for count in (24 * 60, 60, 1))


@pytest.mark.integration
def test_runs_count_on_the_day_of_their_start(test):
    library = next(pathlib.Path('/usr/lib').glob('*/faketime/libfaketimeMT.so.1'), None)
    if library is None:
        pytest.skip('needs libfaketime')
    today = datetime.datetime.now(ZONE).replace(hour=0, minute=0, second=0, microsecond=0)
    day = today - 3 * DAY
    cluster = test.cluster(1)
    node, = cluster.nodes

    def set_clock(time):
        offset_s = round((time - datetime.datetime.now(ZONE)).total_seconds())
        node.environment = {**os.environ, 'LD_PRELOAD': str(library), 'FAKETIME': f'{offset_s:+}',
                            'FAKETIME_DONT_FAKE_MONOTONIC': '1',
                            'FAKETIME_FORCE_MONOTONIC_FIX': '0'}

    def travel(time):
        node.stop()
        set_clock(time)
        node.start()

    set_clock(day - 10 * MINUTE)
    cluster.form()
    reader = Stats(test).start()
    api = Api(Gateway(test, *reader.gateway_options).start())
    api.deploy(SHIFT)

    # Each shift ends when the next one starts, so two of them are open at midnight.
    starts = [day - 10 * MINUTE, day + 10 * MINUTE, day + 12 * HOUR, day + DAY - 10 * MINUTE,
              day + DAY + 10 * MINUTE]
    for number, start in enumerate(starts):
        if number > 0:
            travel(start)
            api.signalWorkflow({'type': 'over'}, workflowId=f's{number - 1}')
        api.start('shift', f's{number}')
    travel(datetime.datetime.now(ZONE))
    wait_until('the runs', lambda: api.countWorkflows(q='status = completed')['count'] == 4)

    def report(begin, end, interval, zone=ZONE.key):
        span = {'from': begin.isoformat(), 'until': end.isoformat()}
        return current(api, 'shift', interval=interval, timeZone=zone, **span)

    def started(answer):
        return {datetime.datetime.fromisoformat(each['from']): each['runs']['started']
                for each in answer['series'] if each['runs']['started']}

    assert started(report(day - DAY, day + 2 * DAY, 'day')) == {day - DAY: 1, day: 3, day + DAY: 1}
    utc_day = (day + 5.5 * HOUR).astimezone(datetime.UTC)
    assert started(report(day - DAY, day + 2 * DAY, 'day', 'UTC')) == {utc_day - DAY: 2, utc_day: 3}

    whole = report(day, day + DAY, 'day')['runs']
    assert (whole['started'], whole['completed'], whole['open']) == (3, 3, 0)
    assert abs(whole['duration']['meanMs'] - 8 * 3_600_000) < 5 * 60_000
    assert report(day + DAY, day + 2 * DAY, 'day')['runs']['open'] == 1

    hours = report(utc_day, utc_day + DAY, 'hour', 'UTC')
    assert len(hours['series']) == 24
    assert started(hours) == {utc_day + 6 * HOUR: 1, utc_day + 18 * HOUR: 2}
