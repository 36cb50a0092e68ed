"""The definitions and webhook rules that every release runs. All are valid since 0.4.0.

A scenario is named STEP.POLICY.FAULT, and that name is its workflow ID.
"""

from behaviour.service import FAULTS
from databases import sql_task

RETRY = {'retry': {'delay': {'milliseconds': 1}, 'limit': {'attempt': {'count': 2}}}}
FALLBACK = {'do': [{'fallback': {'set': '${ "fallback" }'}}]}
COMPENSATE = {'do': [{'back': {'call': 'pawl.compensate'}},
                     {'done': {'set': '${ "compensated" }'}}]}


def address(path):
    query = 'id=\\(.id | @uri)&fault=\\(.fault | @uri)'
    return f'${{ $workflow.input | "\\(.service){path}?{query}" }}'


def request(method, path='/work', **more):
    body = {'body': {'n': 1}} if method in ('post', 'put', 'patch') else {}
    return {'call': 'http', 'with': {'method': method, 'endpoint': address(path), **body, **more}}


def note(body):
    return {'call': 'openapi', 'with': {
        'document': {'endpoint': '${ .service + "/openapi.json" }'}, 'operationId': 'note',
        'parameters': {'id': '${ .id }', 'fault': '${ .fault }', 'body': body}}}


PROGRAM = {'run': {'shell': {'command': 'exit "$(curl -q --silent --noproxy "*" "$URL")"',
                             'environment': {'URL': address('/program')}}}}


def with_options(task, **options):
    return {**task, 'metadata': {'pawl': {**task.get('metadata', {}).get('pawl', {}), **options}}}


def tried(task, catch):
    return {'try': [{'step': task}], 'catch': catch}


def selecting(error_type):
    return {'errors': {'with': {'type': error_type}}, **FALLBACK}


# A policy is a series of these words, each of which wraps the task of the one before.
WORDS = {
    'plain': lambda task: task,
    'safe': lambda task: task,  # see definition()
    'once': lambda task: with_options(task, atMostOnce=True),
    'retry': lambda task: tried(task, RETRY),
    'catch': lambda task: tried(task, FALLBACK),
    'select': lambda task: tried(task, selecting('communication')),
    'saga': lambda task: tried(with_options(task, compensate=request('post', '/undo')), COMPENSATE),
    # The edits that upgrading.md gives.
    'inquire': lambda task: tried(task, selecting('outcome-unknown')),
    'decided': lambda task: with_options(task, compensateOn=['completed']),
    'parsed': lambda task: {'do': [{'ask': {**task, 'with': {**task['with'], 'output': 'raw'}}},
                                   {'parse': {'set': '${ @base64d | fromjson }'}}]},
}
POLICIES = ('plain', 'retry', 'catch', 'saga', 'safe', 'safe-saga',
            'once', 'once-retry', 'once-select', 'safe-once', 'safe-once-saga')

TABLES = """
create table stock (id bigint primary key, sku varchar(9), cost decimal(6, 2));
insert into stock values (1, 'a', 1.5), (2, 'b', 2), (3, 'c', null);
create table books (scenario varchar(99));
"""
BOOK = ('insert into books values (?)', '${ .id }')
BY_ID = 'json_contains(?, json_array(id))'
BY_SKU = 'json_contains(?, json_array(sku))'


def search(condition, *parameters):
    task = sql_task((f'select id from stock where {condition} order by id', *parameters))
    return {**task, 'output': {'as': '${ [.results[0].rows[].id] }'}}


SEARCHES = {
    'numbers': search(BY_ID, [1, 2]),
    'strings': search(BY_ID, ['1', '2']),
    'mixed': search(f'{BY_ID} or {BY_SKU}', [1, 'b'], [1, 'b']),
    'nothing': search(BY_ID, []),
    'decimal': search('cost = ?', '1.50'),
    'comma': search('cost = ?', '1,50'),
    'rows': sql_task('select * from stock order by id'),
}
WRITES = {
    'insert': sql_task(BOOK),
    'duplicate': sql_task(BOOK, "insert into stock values (1, 'x', 0)"),
    'typo': sql_task(BOOK, 'select * from stok'),
    'unexpected': sql_task(BOOK, {'sql': 'delete from stock where id = 9', 'expect': {'rows': 1}}),
}


def repeatable(task):
    """Only a write that states this is repeated in the same way by every release."""
    return with_options(task, atMostOnce=False)


# Each row has a step's name, its task, its policies and its faults.
TABLE = (
    *((method, repeatable(request(method)), POLICIES, FAULTS)
      for method in ('get', 'post', 'put', 'patch', 'delete')),
    ('script', repeatable(PROGRAM), POLICIES, ('0', '3', '65', '75')),
    ('openapi', repeatable(note({'body': 'hello'})), ('plain', 'retry', 'once-select'),
     ('ok', '400', '503')),
    ('openapi-text', note('hello'), ('plain',), ('ok',)),
    *((f'sql-{name}', task, ('plain',), ('ok',)) for name, task in SEARCHES.items()),
    *((f'sql-{name}', task, ('plain', 'retry', 'catch', 'safe', 'safe-saga'), ('ok',))
      for name, task in WRITES.items()),
    ('post', request('post'), ('once-select-inquire',), ('503',)),
    ('post', request('post'), ('parsed-retry',), ('garbled',)),
    ('search', repeatable(request('post')), ('parsed-retry',), ('garbled',)),
    ('script', PROGRAM, ('safe-once-decided-saga',), ('3',)),
    ('post', repeatable(request('post')), ('decided-saga',), ('503',)),
)


def definition(step, task, policy='plain', *, is_released=False):
    words = policy.split('-')
    for word in words:
        task = WORDS[word](task)

    head = {'dsl': '1.0.3', 'namespace': 'shop', 'name': f'{step}-{policy}', 'version': '1.0.0'}
    if 'safe' in words or not is_released:  # `standard` is the step of CHANGELOG.md
        head['metadata'] = {'pawl': {'defaults': 'safe' if 'safe' in words else 'standard'}}
    return {'document': head, 'do': [{'main': task}]}


# Webhook scenarios are named hook.RULE.DELIVERY. Each line of a delivery has that name as `order`.
RULES = {
    'whole': {},
    'id-of-lines': {'start': {'workflowId': '${ .lines[].order }',
                              'input': '${ .lines | length }'}},
    'each-line': {'start': {'input': '${ .lines[] | {sku} }'}},
    'all-lines': {'start': {'input': '${ [.lines[].sku] }'}},
    'text': {'start': {'input': {'title': 'item ${ .lines[].sku }'}}},
    'condition': {'if': '${ .lines[].sku == "a" }'},
}
DELIVERIES = {'none': [], 'one': ['a'], 'equal': ['a', 'a'], 'different': ['a', 'b']}

BURSTS = (48, 60, 63)  # calls to one host, with the default of 64 slots
