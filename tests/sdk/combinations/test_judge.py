"""The judge accepts right books, and rejects each kind of wrong ones."""
import copy
from dataclasses import replace

import pytest

from combinations import judge, report
from combinations.books import Books, Ending, Request, Work
from combinations.cases import NEW, OLD, Case, Script
from combinations.features import BOOK, GUARDED, PLAIN, SHIP, WRITE, Op, child

CALL = ['unknown at /do/0/function/write1']
UNFINISHED = ['unfinished at /do/0/function/clean-up']


def example(plan, moments, works, endings, *requests, asked=()):
    """`works` has `LABEL JOB SECONDS`, and a `!` for one that is revoked."""
    case = Case((), plan, moments)
    books = Books(requests=[Request(*each) for each in requests], asked=dict(asked))
    for text in works.split(', '):
        label, job, seconds = text.removesuffix('!').rsplit(' ', 2)
        begin = round(float(seconds) * 1000)
        books.works.append(Work(label, job if '#' in job else f'{job}#0', begin, begin + 10_000,
                                is_revoked=text.endswith('!'), version=OLD))
    for job, ending in endings.items():
        name = job if '#' in job else f'{job}#0'
        books.endings[name] = Ending(ending) if isinstance(ending, str) else ending
        books.asked.setdefault(name, 0)
    return case, books


DONE, JOB = 'completed', replace(PLAIN, may_fail=True)
EXAMPLES = {
    'plain': example(PLAIN, (), 'write1 w0 0, write2 w0 10', {'w0': DONE}, ('start', 0, 'w0#0')),
    'revoked': example(PLAIN.acted_on('cancel'), (0,), 'write1 w0 0!',
                       {'w0': Ending('cancelled', CALL)}, ('cancel', 6001, 'w0#0')),
    'saga': example(JOB.before(BOOK, BOOK).acted_on('cancel'), (2,),
                    'book1 w0 0, book2 w0 10, write3 w0 20!, undo book2 w0 30, undo book1 w0 40',
                    {'w0': 'cancelled'}, ('cancel', 26_001, 'w0#0')),
    'shipped': example(PLAIN.before(BOOK, SHIP).after(Op('continue'), WRITE).acted_on('cancel'),
                       (1,), 'book1 w0 0, commit2 w0 10, write3 w0 20, write4 w0 30', {'w0': DONE},
                       ('cancel', 16_001, 'w0#0'), asked={'w0#1': 40_000}),
    'family': example(child(GUARDED)[0].acted_on('cancel'), (0,),
                      'render2 w1 0!, clean3 w1 10, clean5 w0 20',
                      {'w0': 'cancelled', 'w1': 'cancelled'}, ('cancel', 6001, 'w0#0')),
    'recalled': example(child(JOB.focused(kind='book'))[0].acted_on('cancel'), (2,),
                        'book2 w1 0, write3 w1 10, clean4 w0 20, undo book2 w1 30',
                        {'w0': 'cancelled', 'w1': DONE}, ('cancel', 26_001, 'w0#0')),
    'limit': example(replace(PLAIN, is_limited=True), (),
                     'write1 w0-ahead 0, write2 w0 10, write3 w0 20, write4 w0-behind 30',
                     dict.fromkeys(['w0-ahead', 'w0', 'w0-behind'], DONE)),
    'queue': example(replace(PLAIN, is_queued=True), (),
                     'write1 w0-first 0, write2 w0 10, write3 w0 20, write4 w0-last 30',
                     dict.fromkeys(['w0-first', 'w0', 'w0-last'], DONE)),
    'delay': example(replace(PLAIN, is_delayed=True), (), 'write1 w0 16, write2 w0 26',
                     {'w0': DONE}),
    'signal': example(PLAIN.after(Op('receive')).acted_on('signal'), (2,),
                      'write1 w0 0, write2 w0 10, write3 w0 24.001', {'w0': DONE},
                      ('signal', 24_001, 'w0#0')),
    'large': example(JOB.focused(result='excessive'), (), 'write1 w0 0', {'w0': 'faulted'}),
    'payout': example(JOB.focused(kind='payout', result='excessive'), (), 'payout1 w0 0',
                      {'w0': Ending('faulted', ['unknown at /do/0/function/payout1'])}),
}


def move(name, /, **changes):
    def change(books):
        work = next(each for each in books.works if each.label == name)
        end = {'end': changes['begin'] + 10_000} if 'begin' in changes else {}
        vars(work).update(end | changes)
        books.works.sort(key=lambda each: each.begin)
    return change


def drop(label):
    def change(books):
        books.works = [each for each in books.works if each.label != label]
    return change


def add(label, run, begin):
    return lambda books: books.works.append(Work(label, run, begin, begin + 10_000, version=OLD))


def end(*ending):
    return lambda books: books.endings.update({'w0#0': Ending(*ending)})


def reject(books):
    books.requests[0].rejection = 'CONFLICT'


WRONG = [
    ('revoked', end('cancelled'), 'effects: write1 stands'),
    ('saga', drop('undo book1'), 'effects: book1 stands'),
    ('recalled', drop('undo book2'), 'effects: book2 stands'),
    ('payout', end('faulted'), 'effects: payout1 stands'),
    ('saga', move('undo book2', begin=15_000), 'compensations: undo book2 precedes its effect'),
    ('saga', move('undo book2', begin=50_000), 'compensations: undo book1 precedes undo book2'),
    ('saga', move('undo book1', begin=35_000), 'compensations: undo book1 overlaps'),
    ('shipped', add('undo book1', 'w0#0', 40_000), 'compensations: undo book1 reverses'),
    ('family', move('clean5', begin=6001), 'clean_ups: clean5 begins before render2 of its child'),
    ('family', move('clean5', begin=15_000), 'clean_ups: clean5 begins before clean3 of its child'),
    ('family', move('clean3', begin=6001), 'clean_ups: clean3 begins before render2'),
    ('family', drop('clean5'), 'clean_ups: child1 has no clean-up'),
    ('limit', move('write4', begin=25_000), 'limits: w0-behind works while w0'),
    ('limit', move('write1', begin=40_000), 'limits: w0 overtakes w0-ahead'),
    ('queue', move('write4', begin=25_000), 'queues: w0-last#0 works while w0#0'),
    ('queue', move('write1', begin=40_000), 'queues: w0 overtakes w0-first'),
    ('revoked', add('write2', 'w0#0', 10_000), 'cancels: write2 begins after the cancel'),
    ('family', add('write4', 'w1#0', 20_000), 'cancels: write4 begins after the cancel'),
    ('shipped', add('write5', 'w0#1', 40_000), 'cancels: write5 begins after the cancel'),
    ('revoked', end(DONE, CALL), 'cancels: w0#0 completes despite'),
    ('revoked', reject, 'cancels: the cancel of w0#0 is rejected'),
    ('delay', move('write1', begin=15_000), 'times: write1 begins before its start is due'),
    ('family', move('clean5', begin=600_000), 'times: clean5 has waited needlessly'),
    ('signal', move('write3', begin=20_000), 'signals: write3 precedes its signal'),
    ('signal', move('write3', label='write4', begin=30_000), 'signals: w0 has missed its signal'),
    ('plain', move('write2', version=NEW), 'versions: w0#0 does not have'),
    ('plain', reject, 'progress: the start of w0#0 is rejected'),
    ('plain', add('write2', 'w0#0', 20_000), 'progress: write2 is repeated'),
    ('plain', drop('write2'), 'progress: w0#0 completes without its work'),
    ('plain', end('faulted'), 'progress: w0#0 fails without a cause'),
    ('plain', end('cancelled'), 'progress: w0#0 is cancelled without a cause'),
    ('plain', end('running'), 'progress: w0#0 is stuck'),
    ('shipped', lambda books: (drop('write4')(books), end('cancelled')(books)),
     'progress: w0#0 has committed, and omits write4'),
    ('plain', end(DONE, CALL), 'calls: w0#0 needlessly'),
    ('saga', end('cancelled', CALL), 'calls: w0#0 needlessly'),
    ('large', end('paused', CALL, [], True), 'calls: w0#0 needlessly'),
    ('family', end('cancelled', CALL), 'calls: w0#0 needlessly'),
    ('family', lambda books: (drop('clean5')(books), end('cancelled', UNFINISHED)(books)),
     'calls: w0#0 needlessly calls an operator: unfinished'),
    ('shipped', end(DONE, CALL), 'calls: w0#0 needlessly'),
]


@pytest.mark.parametrize('name', EXAMPLES)
def test_right_books_pass(name):
    case, books = EXAMPLES[name]
    assert judge.complaints(Script(case), books) == []


@pytest.mark.parametrize(('name', 'change', 'expected'), WRONG,
                         ids=[f'{name}: {text}' for name, _, text in WRONG])
def test_wrong_books_fail(name, change, expected):
    case, books = copy.deepcopy(EXAMPLES[name])
    change(books)
    found = judge.complaints(Script(case), books)
    assert any(each.startswith(expected) for each in found), found


def test_every_rule_has_wrong_books():
    broken = {text.partition(':')[0] for _, _, text in WRONG}
    assert broken == {each.__name__ for each in judge.RULES}


def test_sdks_that_differ_fail_although_each_is_right():
    case, books = EXAMPLES['plain']
    move('write2', begin=11_000)(later := copy.deepcopy(books))
    assert report.findings({'go': {case: books}, 'java': {case: books}}) == []
    [finding] = report.findings({'go': {case: books}, 'java': {case: later}})
    assert finding.startswith('the SDKs differ\n')
