"""The accepted differences of each release from the one before. README.md has the rules."""

from behaviour.comparison import Change

UPDATES = 'put,patch,delete'
WRITES = f'post,{UPDATES}'
METHODS = f'get,{WRITES}'
ONCE = 'once,once-retry,once-select'
SERVER_ERRORS = '408,500,503'
IN_DOUBT = f'lost,{SERVER_ERRORS}'

KEPT, DELETED = {'retention': 'kept'}, {'retention': 'deleted'}
SENT_ONCE = {'requests': 'METHOD /work'}
SUCCEEDS = {'ending': 'completed {"ok": true}'}
UNKNOWN = {'ending': 'faulted outcome-unknown FAULT'}
INVALID = {'ending': 'faulted validation 400'}
REJECTED = {'ending': '422 no run'}

HANDLED_FAILURES = (f'{WRITES}.catch.{IN_DOUBT}', 'post.catch.301,302', 'script.catch.3,75')

IN_0_5 = (
    Change('Retention deleted the only record of a step that may have taken effect.', {
        f'{WRITES}.plain.{IN_DOUBT}': KEPT,
        f'{METHODS}.saga,{ONCE}.{IN_DOUBT}': KEPT,
        f'post.plain,retry,saga,{ONCE}.301,302': KEPT,
        f'script.plain,saga,{ONCE}.3,75': KEPT,
        'script.safe-once-decided-saga.3': KEPT,
        'openapi.plain,once-select.503': KEPT,
        'post.once-select-inquire.503': KEPT,
    }),
    Change('Retention deleted such a record after a catch.', dict.fromkeys(HANDLED_FAILURES, KEPT),
           breaks='A run that has handled the failure of a repeatable step never expires.'),

    Change('An at-most-once step that may have taken effect counted as failed, and was retried.', {
        f'{METHODS}.once.{SERVER_ERRORS}': UNKNOWN,
        f'{METHODS}.once-retry.{SERVER_ERRORS}': UNKNOWN | SENT_ONCE,
        'script.once-retry.3': {'ending': 'faulted runtime 500', 'requests': 'GET /program'},
        'script.once-retry.75': {'ending': 'faulted communication 500', 'requests': 'GET /program'},
    }),
    Change('A fallback could repeat the effect of an at-most-once request.', {
        f'{METHODS}.once-select.{SERVER_ERRORS}': UNKNOWN,
        'openapi.once-select.503': UNKNOWN,
    }, breaks='A harmless fallback does not run. Lint reports uncaught-outcome.'),
    Change('Safe defaults gave up a request that the service had only asked to postpone.', {
        f'{METHODS}.safe-once,safe-once-saga.429':
            SUCCEEDS | {'requests': 'METHOD /work, METHOD /work'},
        f'{METHODS}.safe-once.429': DELETED,
    }),
    Change('An at-most-once write was sent again if the service redirected after processing it.', {
        f'{UPDATES}.{ONCE},safe-once,safe-once-saga.301,302': SENT_ONCE | KEPT,
        f'{UPDATES}.once,once-retry.301,302': {'ending': 'faulted communication FAULT'},
        f'{UPDATES}.once-select.301,302': {'ending': 'completed "fallback"'},
        f'{UPDATES}.safe-once.301,302': {'ending': 'incident fault'},
        f'{UPDATES}.safe-once-saga.301,302': {'ending': 'incident outcome-unknown'},
    }, breaks='A write to an endpoint that has moved fails.'),
    Change('A write that the service had accepted was sent again.', {
        f'{WRITES}.retry.garbled': SENT_ONCE | {'ending': 'faulted communication 500'},
        f'{WRITES}.safe.garbled': SENT_ONCE | KEPT | {'ending': 'incident fault'},
        f'{METHODS}.safe-saga.garbled':
            {'ending': 'completed "compensated"', 'requests': 'METHOD /work, POST /undo'},
    }, breaks='A POST that only searches does not recover. Lint reports unretried-response.'),
    Change('A saga counted as compensated although its failed program may have taken effect.', {
        'script.safe-once-saga.3': KEPT | {'ending': 'incident outcome-unknown'},
    }, breaks='A program that had no effect stops its saga. Lint reports undecided-compensation.'),

    Change('A text was sent as the whole body, where the operation takes an object.', {
        'openapi-text.plain.ok': {'body': '{"body":"hello"}'},
    }),
    Change('A search for the IDs "1" and "2" found no rows.', {'sql-strings.plain.ok': INVALID}),
    Change('A search missed the items of another type.', {'sql-mixed.plain.ok': INVALID},
           breaks='A search by ID or SKU fails.'),

    Change('A delivery was acknowledged although only its first line had been read.', {
        'hook.each-line.equal,different': REJECTED,
        'hook.text,condition.different': REJECTED,
    }),
    Change('Only the first of several values was used.', {
        'hook.id-of-lines.equal,different': REJECTED,
        'hook.text.equal': REJECTED,
    }, breaks='A rule whose values are all equal rejects the delivery.'),

    Change('One silent host could take every slot.', {'burst.plain.60,63': {'begun': '48'}},
           breaks='Calls to a healthy host spend their timeouts beside idle slots.'),
)

IN_0_6 = (
    Change('A handled failure kept its run forever.', dict.fromkeys(HANDLED_FAILURES, DELETED)),
    Change('An at-most-once write to an endpoint that has moved permanently failed.', {
        f'{UPDATES}.{ONCE},safe-once,safe-once-saga.301':
            SUCCEEDS | DELETED | {'requests': 'METHOD /work, METHOD /moved'},
        f'{UPDATES}.once,once-retry.301': {'effect': None},
    }),
    Change('A search by ID or SKU failed.', {'sql-mixed.plain.ok': {'ending': 'completed [1, 2]'}}),
    Change('A rule whose values are all equal rejected the delivery.', {
        'hook.id-of-lines.equal,different': {'ending': '200 completed 2'},
        'hook.text.equal': {'ending': '200 completed {"title": "item a"}'},
    }),
    Change('Calls spent their timeouts beside 16 idle slots. Four now stay reserved.', {
        'burst.plain.60,63': {'begun': '60'},
    }),
    Change('Retention deleted the only record of an accepted write whose step had failed.', {
        f'{WRITES}.plain,retry,catch.garbled': KEPT,
        f'{METHODS}.{ONCE}.garbled': KEPT,
    }, breaks='A run whose searching POST got invalid JSON is kept until it is settled.'),
)

IN_0_9: tuple[Change, ...] = ()

# By the release that they were made after, oldest first.
AFTER = {'0.4.0': IN_0_5, '0.5.0': IN_0_6, '0.6.0': (), '0.7.0': (), '0.8.0': IN_0_9}


def since(release):
    position = list(AFTER).index(release.name)
    return [change for changes in list(AFTER.values())[position:] for change in changes]
