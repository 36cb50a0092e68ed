"""Each row of pawl_outbox becomes one start, signal or event, whatever fails."""
import contextlib
import json
import re
import signal
import urllib.error
import urllib.request
import uuid
from pathlib import Path

import pytest

from cluster import ROOT, wait_until
from databases import DIALECTS, SqlService, server_start, sql_task

INSERT = 'insert into pawl_outbox (topic, payload) values (%s, %s)'
BY_ID = {'workflowId': '${ .id }', 'onReuse': 'allow'}
RULES = [
    {'topic': 'once', 'if': '${ .id }', 'start': {'definition': 'once', **BY_ID}},
    {'topic': 'once',
     'start': {'definition': 'once', 'input': {'row': '${ $row }', 'at': '${ now }'}}},
    {'topic': 'open', 'start': {'definition': 'collect', **BY_ID}},
    {'topic': 'item', 'signal': {'workflowId': '${ .id }', 'wait': '1h'}},
    {'topic': 'hasty', 'signal': {'workflowId': '${ .id }', 'wait': '200ms'}},
    {'topic': 'named', 'event': {'id': '${ .id }'}},
    {'topic': 'news', 'event': {}},
    {'topic': 'each', 'start': {'definition': 'once', 'input': '${ .[] }'}},
    {'topic': 'later', 'start': {'definition': 'later', **BY_ID}},
    {'topic': 'keyed', 'start': {'definition': 'once', 'requestId': '${ .key }'}}]
ONCE = 'do: [ copy: { set: { got: "${ . }" } } ]'
COLLECT = """do:
  - next:
      listen: { to: { one: { with: { type: item, source: /sql/shop }, correlate: {} } } }
      export: { as: '{ items: ($context.items + [ .[0].n ]) }' }
  - more: { switch: [ again: { when: '.[0].n != null', then: next } ] }
  - all: { set: { items: '${ $context.items[:-1] }' } }"""
DEFINITIONS = {'once': ONCE, 'collect': COLLECT,
               'reader': 'schedule: { on: { one: { with: { type: news } } } }\n' + ONCE}


class Shop(SqlService):
    def __init__(self, test, dialect, rules=RULES):
        self.server = server_start(test, dialect)
        self.node, = test.cluster(1).form().nodes
        super().__init__(test, {
            'shop': {'url': self.server.url(), 'connections': 1, 'outbox': rules}})
        for name, text in DEFINITIONS.items():
            self.define(name, text)
        self.start()

    def define(self, name, text):
        head = f"document: {{ dsl: '1.0.3', namespace: default, name: {name}, version: '1.0.0' }}"
        self.test.pawl_ok('def', 'deploy', '-', stdin=f'{head}\n{text}\n')

    @contextlib.contextmanager
    def transaction(self, *rows, end='commit'):
        with contextlib.closing(self.server.connect()) as connection, connection.cursor() as cursor:
            cursor.execute('begin')
            cursor.executemany(INSERT, [
                (topic, payload if isinstance(payload, str) else json.dumps(payload))
                for topic, payload in rows])
            yield
            cursor.execute(end)

    def insert(self, *rows):
        with self.transaction(*rows):
            pass

    def pending(self):
        return [topic for topic, in self.server.query(
            'select topic from pawl_outbox where error is null order by seq')]

    def errors(self):
        return [error for error, in self.server.query(
            'select error from pawl_outbox where error is not null order by seq')]

    def settle(self, *pending):
        wait_until(f'only {pending} to be pending', lambda: self.pending() == list(pending))

    def output(self, workflow):
        return self.test.pawl_ok('-o', 'json', 'wf', 'result', workflow).json

    def runs(self, definition):
        return int(self.test.pawl_ok('wf', 'count', f'definition = {definition}').out)

    def value(self, name):
        return self.metric(f'pawl_sql_outbox_{name}', resource='sql.shop')

    def wait_retries(self):
        before = self.value('retries_total')
        wait_until('rows to be sent again', lambda: self.value('retries_total') > before + 1)


def items(workflow, count):
    return [*(('item', {'id': workflow, 'n': n}) for n in range(count)), ('item', {'id': workflow})]


def check_missing_table(shop):
    wait_until('the hint', lambda: 'that `pawl sql schema` prints' in shop.program.log())
    wait_until('the database', lambda: shop.metric('pawl_sql_database_up') == 1)

    def problem():
        try:
            urllib.request.urlopen(f'http://{shop.address}/readyz').close()
        except urllib.error.HTTPError as error:
            return error.read().decode()
        return ''
    wait_until('/readyz to name the table', lambda: 'cannot use pawl_outbox' in problem())
    assert shop.value('up') == 0
    shop.server.create_schema()
    shop.server.create_schema()
    wait_until('readiness', lambda: problem() == '' and shop.value('up') == 1)
    alerts = Path(ROOT, 'packaging', 'prometheus', 'alerts.yaml').read_text()
    assert {name: shop.value(name) for name in re.findall(r'pawl_sql_outbox_(\w+)', alerts)} == {
        'up': 1, 'oldest_seconds': 0, 'rejected_rows': 0}


def check_values(shop):
    payload = {'id': 'exact', 'n': 2 ** 63 + 1, 'text': 'é😀\'"\\\n', 'large': 'x' * 200_000}
    shop.insert(('once', payload), ('keyed', {'key': 1}), ('keyed', {'key': 1}))
    row = str(uuid.uuid4())
    shop.server.query('insert into pawl_outbox (id, topic, payload, created_at) '
                      "values (%s, 'once', '{}', %s)", row,
                      '1971-01-01 00:00:00' + '+00' * (shop.server.dialect == 'postgresql'))
    shop.settle()
    assert shop.output('exact') == {'got': payload}
    assert shop.output(row)['got'] == {
        'row': {'id': row, 'topic': 'once', 'resource': 'shop'}, 'at': 365 * 86400}
    assert shop.runs('once') == 3
    wait_until('the metric', lambda: shop.value('delivered_total') == 4)


def check_late_commits(shop):
    before = shop.runs('once')
    with shop.transaction(('once', {'id': 'never'}), end='rollback'), \
            shop.transaction(('once', {'id': 'late'})):
        shop.insert(('once', {'id': 'early'}))
        shop.settle()
        assert shop.runs('once') == before + 1
    shop.settle()
    assert shop.output('late') and shop.runs('once') == before + 2


def check_rejections(shop):
    shop.insert(('open', {'id': 'r'}), ('open', {'id': 'r'}), ('typo', {}), ('open', {}),
                ('once', '[' * 25 + '"x"' + ']' * 25), ('news', {'x': 'x' * 2 ** 20}),
                ('hasty', {'id': 'nobody'}), ('each', [1, 2]), *items('r', 2))
    shop.server.query("insert into pawl_outbox (id, topic, payload) values (%s, 'once', '{}')",
                      str(uuid.UUID(int=0)))
    shop.settle()
    assert shop.output('r') == {'items': [0, 1]}
    expected = ('EXISTS: ', "no rule matches this row of the topic 'typo'", "for 'workflowId'",
                'EXPRESSION: ', 'LIMIT: ', 'NOT_FOUND: ', 'several outputs',
                'must be a UUID')
    for error, text in zip(shop.errors(), expected, strict=True):
        assert text in error
    wait_until('the metrics', lambda: (shop.value('rejected_rows'), shop.value('rejections_total'),
                                       shop.value('oldest_seconds')) == (8, 8, 0))
    assert "its column 'error' has the cause" in shop.program.log()
    assert 'no rule matches' not in shop.program.log()
    shop.server.query("update pawl_outbox set error = null where error like '%EXISTS%'")
    shop.insert(*items('r', 1))
    shop.settle()
    assert shop.output('r') == {'items': [0]} and len(shop.errors()) == 7
    shop.server.query('delete from pawl_outbox')


def check_rows_without_effect(shop):
    row = str(uuid.uuid4())
    for topic, workflow in (('once', 'same'), ('item', 'same'), ('once', 'other')):
        shop.server.query('insert into pawl_outbox (id, topic, payload) values (%s, %s, %s)', row,
                          topic, json.dumps({'id': workflow}))
        shop.settle()
    shop.insert(('named', {'id': 'e', 'n': 1}), ('named', {'id': 'e', 'n': 2}))
    shop.settle()
    assert ['had no effect' in error for error in shop.errors()] == [True] * 3
    shop.server.query('delete from pawl_outbox')


def check_long_numbers(shop):
    if shop.server.dialect == 'mysql':
        assert 'alter table' not in shop.program.log()
        shop.server.query('alter table pawl_outbox modify payload json not null')
        wait_until('the warning', lambda: 'MySQL rounds' in shop.program.log())
        shop.server.query(re.search(r'alter table .*\)', shop.program.log())[0])
    shop.insert(('once', '{"id": "long", "n": [12345678901234567.89, 19.99]}'))
    shop.settle()
    assert shop.output('long')['got']['n'] == ['12345678901234567.89', 19.99]


def check_row_security(shop):
    if shop.server.dialect != 'postgresql':
        return
    administer = shop.server.administer
    administer('alter table pawl_outbox enable row level security, force row level security')
    wait_until('the cause', lambda: 'hides every row' in shop.program.log())
    wait_until('the outbox to be down', lambda: shop.value('up') == 0)
    administer('create policy reading on pawl_outbox for select to shop using (true)')
    wait_until('the outbox to be up', lambda: shop.value('up') == 1)
    delivered = shop.value('delivered_total')
    administer("insert into pawl_outbox (topic, payload) values ('once', '{}')")
    wait_until('the report', lambda: 'cannot be deleted' in shop.program.log())
    wait_until('the outbox to be down', lambda: shop.value('up') == 0)
    assert shop.value('delivered_total') == delivered and 'policies hide' in shop.program.log()
    administer('alter table pawl_outbox disable row level security')
    shop.settle()


def check_rows_that_stay(shop):
    shop.insert(('open', {'id': 'full'}), ('item', {'id': 'w', 'n': 0}), ('later', {'id': 'l'}),
                ('hasty', {'id': 'l'}))
    shop.settle('item', 'later', 'hasty')
    shop.test.pawl_ok('quota', 'set', '-n', 'default', 'open=1')
    shop.insert(('open', {'id': 'w'}), *items('w', 3)[1:], ('item', {'id': 'full', 'n': 7}))
    stay = ('item', 'later', 'hasty', 'open', 'item', 'item', 'item')
    shop.settle(*stay)
    shop.wait_retries()
    wait_until('the age', lambda: shop.value('oldest_seconds') >= 1)
    assert shop.pending() == list(stay) and 'will be sent again' in shop.program.log()
    shop.test.pawl_ok('quota', 'rm', '-n', 'default')
    shop.define('later', COLLECT)
    shop.settle()
    assert shop.output('w') == {'items': [0, 1, 2]} and shop.errors() == []


def check_window(shop):
    """The outbox reads 1,000 rows or 8 MiB, although a step has the resource's only connection."""
    failpoints = shop.test.failpoints
    failpoints.pause_at('sql.before_begin')
    shop.begin(sql_task('select 1', readOnly=True))
    wait_until('the step', lambda: failpoints.is_reached('sql.before_begin'))
    shop.insert(*[('later', {'id': 'x'})] * 999, ('typo', {}), ('later', {'id': 'x'}), ('typo', {}))
    wait_until('the last row of the window', shop.errors)
    failpoints.resume('sql.before_begin')
    shop.wait_retries()
    assert len(shop.errors()) == 1
    shop.server.query('delete from pawl_outbox')

    count = 20 if shop.server.dialect == 'postgresql' else 1  # too many for one result
    shop.insert(*(('typo', json.dumps('\n' * 9 + 'x' * (size - 20)))
                  for size in [2 ** 20] * count))
    large = {'id': 'large', 'text': 'x' * 3_000_000}
    shop.insert(('once', large))
    shop.settle()
    assert [error.split(':')[0] for error in shop.errors()] == ['NOT_FOUND'] * count
    assert shop.output('large') == {'got': large}
    shop.server.query('delete from pawl_outbox')


def check_lock(shop):
    """A replica of any release takes this lock for each round, and releases it afterwards."""
    lock = {'postgresql': "pg_try_advisory_lock(x'7061776c'::int, 'pawl_outbox'::regclass::int)",
            'mariadb': "get_lock(concat('pawl_outbox.', left(sha2('shop', 256), 40)), 0)"}
    lock['mysql'] = lock['mariadb']
    with contextlib.closing(shop.server.connect()) as other, other.cursor() as cursor:
        def is_locked():
            cursor.execute(f'select {lock[shop.server.dialect]}')
            return cursor.fetchone()[0]

        wait_until('the lock', is_locked)
        shop.insert(('once', {}), ('keyed', {'key': 2}))
        for days in (1, 2):
            shop.server.query("update pawl_outbox set created_at = created_at - interval '1' day "
                              "where topic = 'once'")
            wait_until('a round', lambda days=days: shop.value('oldest_seconds') // 86400 == days)
        assert shop.pending() == ['once', 'keyed']
    shop.settle()


@contextlib.contextmanager
def exactly_once(shop, name, count=3):
    """Yields rows of every kind, each of which must have had one effect in the end."""
    before = shop.runs('once'), shop.runs('reader')
    yield [('open', {'id': name}), *items(name, count), *[('once', {}), ('news', {})] * 3,
           ('once', {'id': f'{name}-1'})]
    shop.settle()
    assert shop.output(name) == {'items': list(range(count))} and shop.errors() == []
    wait_until('the events', lambda: shop.runs('reader') >= before[1] + 3)
    assert (shop.runs('once'), shop.runs('reader')) == (before[0] + 4, before[1] + 3)


def check_crashes(shop):
    failpoints = shop.test.failpoints
    with exactly_once(shop, 'killed') as rows:
        failpoints.exit_at('sql.outbox_sent')
        shop.insert(*rows)
        assert shop.program.wait() == -signal.SIGKILL
        assert len(shop.pending()) == len(rows)
        path = Path(shop.resources)  # from now on, a frozen replica soon loses its lock
        path.write_text(path.read_text().replace('"outbox":', '"timeout": "1s", "outbox":'))
        shop.start()
    with exactly_once(shop, 'unknown') as rows:
        shop.node.pause()
        shop.insert(*rows)
        shop.wait_retries()
        assert len(shop.pending()) == len(rows)
        wait_until('the health check to fail', lambda: shop.metric('pawl_sql_ready') == 0)
        shop.node.resume()


def check_replicas(shop):
    failpoints, first = shop.test.failpoints, shop.program
    with exactly_once(shop, 'frozen') as rows:
        failpoints.pause_at('sql.outbox_read')
        shop.insert(*rows)
        wait_until('the first replica to stall', lambda: failpoints.is_reached('sql.outbox_read'))
        shop.start()
        shop.settle()
        logged = len(first.log())
        failpoints.resume('sql.outbox_read')
        wait_until('its stale round', lambda: 'cannot use pawl_outbox' in first.log()[logged:])
    with exactly_once(shop, 'shared', count=1100) as rows:
        for at in range(0, 50, 5):
            shop.insert(*rows[at:at + 5])
        shop.insert(*rows[50:])
    for program in (first, shop.program):
        program.terminate()
        assert program.wait() == 0


@pytest.mark.parametrize('dialect', DIALECTS)
@pytest.mark.shared
def case_each_row_takes_effect_once(test, dialect):
    shop = Shop(test, dialect)
    for check in (check_missing_table, check_values, check_late_commits, check_rejections,
                  check_rows_without_effect, check_long_numbers, check_row_security,
                  check_window, check_lock, check_rows_that_stay, check_crashes, check_replicas):
        check(shop)


@pytest.mark.parametrize('dialect', DIALECTS)
def case_a_restore_returns_the_rows_after_its_backup(test, dialect):
    shop = Shop(test, dialect)
    shop.server.create_schema()

    def deliver(*rows):
        shop.insert(*rows)
        shop.settle()

    def restore(backup, folder):
        """Returns the number of rows that are delivered again."""
        count = shop.server.query('select count(*) from pawl_delivered')[0][0]
        shop.node.kill()
        shop.node.data = test.path(folder)
        test.pawl_ok('backup', 'restore', test.path(backup), '--resume', *shop.node.words()[1:])
        shop.node.start()
        cluster = wait_until('the new cluster', lambda: shop.node.status().get('cluster'))
        wait_until('the rows to return', lambda: shop.server.query(
            'select 1 from pawl_delivered where returned_for = %s', cluster))
        shop.settle()
        assert shop.errors() == []
        return shop.server.query('select count(*) from pawl_delivered')[0][0] - count

    deliver(('once', {'id': 'early'}))
    test.pawl_ok('backup', 'create', test.path('first'))
    deliver(('once', {'id': 'between'}))
    test.pawl_ok('backup', 'create', test.path('second'))
    deliver(('open', {'id': 'late'}), *items('late', 3))

    assert restore('first', 'a') == 6
    assert shop.output('late') == {'items': [0, 1, 2]} and shop.runs('once') == 2

    # The newer backup has one of those rows, but none that went to the abandoned cluster.
    deliver(('once', {'id': 'abandoned'}))
    assert restore('second', 'b') == 5 + 5 + 1
    assert shop.output('late') == {'items': [0, 1, 2]} and shop.runs('once') == 3

    for days, expected in ((6, 1), (8, 0)):
        shop.server.query(f"update pawl_delivered set delivered_at = created_at - interval "
                          f"'{days}' day where topic = 'once'" + ' and number > 1' * expected)
        shop.server.query("update pawl_delivered set delivered_at = created_at - interval '8' day "
                          "where topic <> 'once'")
        wait_until('the expiry', lambda expected=expected: shop.server.query(
            'select count(distinct topic) from pawl_delivered') == [(expected,)])


@pytest.mark.parametrize('dialect', DIALECTS)
def test_an_older_database_gets_the_table_of_delivered_rows(test, dialect):
    shop = Shop(test, dialect)
    shop.program.terminate()
    assert shop.program.wait() == 0
    shop.server.create_schema()
    shop.server.query('drop table pawl_delivered')
    shop.insert(('once', {'id': 'kept'}))
    shop.start()
    shop.settle()
    assert shop.server.query('select topic from pawl_delivered') == [('once',)]
    if dialect != 'postgresql':
        return

    # An obstacle other than a permission is reported in the database's words.
    shop.server.query("drop table pawl_delivered; create type pawl_delivered as enum ('taken')")
    wait_until('the warning', lambda: 'already exists (SQLSTATE 42710)' in shop.program.log())
    shop.program.terminate()
    assert shop.program.wait() == 0
    shop.server.query('drop type pawl_delivered')

    # A user that does not own the outbox delivers as before.
    shop.server.administer('alter table pawl_outbox owner to current_user')
    shop.server.administer('grant all on pawl_outbox to shop')
    shop.start()
    wait_until('the warning', lambda: 'shop does not own pawl_outbox' in shop.program.log())
    shop.insert(('once', {'id': 'not-kept'}))
    shop.settle()
    assert shop.runs('once') == 2


@pytest.mark.quick
def case_an_invalid_rule_is_rejected_with_its_position(test):
    for outbox, why in (([], 'at least one rule'), ({'topic': 'a'}, 'must be a list'),
                        ([{'event': {}}], "needs 'topic'"), ([{'topic': 'a'}], 'exactly one of'),
                        ([{'topic': 'a', 'event': {}, 'order': 'key'}], "unknown key 'order'"),
                        ([{'topic': 'a', 'event': {'id': '${ $record }'}}], 'invalid expression')):
        path = test.write('r.yaml', json.dumps(
            {'sql': {'shop': {'url': 'postgresql://127.0.0.1/shop', 'outbox': outbox}}}))
        outcome = test.pawl('sql', 'serve', '--resources', path)
        assert outcome.code == 2 and 'r.yaml:1:' in outcome.err and why in outcome.err, outcome


def test_rows_wait_until_their_rule_can_decide(test):
    shop = Shop(test, 'postgresql', [
        {'topic': 'order', 'start': {'definition': 'once', 'workflowId': '${ .id }'}},
        {'topic': 'gift', 'if': '${ .total > 1000 }', 'start': {'definition': 'once'}}])
    shop.server.create_schema()
    test.pawl_ok('wf', 'start', 'once', '--id', 'old', '--wait')
    shop.insert(('order', {'id': 'old'}), ('order', {'id': 'new'}), ('gift', {'total': '5.00'}),
                ('order', {'id': 'later'}))

    shop.settle('order', 'gift', 'order')
    shop.wait_retries()
    assert shop.runs('once') == 2 and not shop.errors()
    assert "the rule has no 'onReuse'" in shop.program.log()
    assert shop.pending() == ['order', 'gift', 'order']
