"""Today's SDKs have the public names and signatures of every release."""

import re
import shutil

import pytest
from interfaces import names
from releases import JAVA_DRIVER, LAST, ROOT, SDKS, build_typescript, compile_java

JAVA = 'core/src/main/java/example/pawl'
JACKSON_2 = 'com.fasterxml.jackson.databind.ObjectMapper'
ID_OPTION = 'options?: { id?: string | undefined; } | undefined'
# The facts that today's SDKs have given up. CHANGELOG.md has the step for each.
INTENDED_BREAKS = {
    'python': ('has pawl.step(at_most_once): default False',),
    # A conditional type is compared as text, and its options have gained the optional `startAt`.
    'typescript': (
        'has testing.Sandbox.start(1): undefined extends Input ? '
        f'[input?: Fixed<Input> | undefined, {ID_OPTION}] : [input: Fixed<Input>, {ID_OPTION}]',
    ),
    'java': (
        f'has JacksonCodec.JacksonCodec({JACKSON_2})',
        f'has JacksonCodec.JacksonCodec({JACKSON_2}): ',
    ),
}
# The names of `uses`, of the single options and of the earlier `once`, with all their facts. In
# TypeScript, the root now exports the declarations of functions under some of them; `functions`
# still checks those.
REMOVED = {
    'python': (r'pawl\.(workflow|WorkflowFunction|Context\.(all|race)|Operation\.(parts|__init__)'
               r'|testing\.(run|replay|FinishedRun))\b|pawl\.Context: .*Combinators'
               r'|pawl\.Worker\.__init__\(workflows\): .*WorkflowFunction|pawl\.once\b'),
    'typescript': (r'index\.(workflow|step|signal|human|child|Context|Operation|Decision|Declar\w+'
                   r'|(Step|Human|Workflow)Options|WorkflowFunction)\b'
                   r'|testing\.(run|replay|FinishedRun)\b|.*~code\b|.*continueWith\(1\)'
                   r'|(index\.Worker(\(0\)|Options)\.workflows<0>|testing\.replayOpenRuns\(1\)<0>)'
                   r'\.(name|version|definition)\b'
                   r'|index\.(once|PostgresConnection|(Prisma|Drizzle)Transaction)\b'),
    'go': r'pawl\.(Once|OncePgx|PgxTx)\b',
    'java': (r'JacksonCodec\.exact\b|function\.FunctionOptions\.(exactValues|lastingCancel)\b'
             r'|test\.ExactValues\b|Once(\.run|\$Work)\b'),
}
# A file of the released SDK, a pattern, its replacement, and the break that must be reported.
CHANGES = {
    'python': [
        ('pawl/__init__.py', r'    "FeedGap",\n', '', 'no longer has pawl.FeedGap'),
        ('pawl/_client.py', r'def count\(', 'def total(', 'no longer has pawl.Client.count'),
        ('pawl/_client.py', r'id: str, \*, run', '*, id: str, run',
         'no longer has pawl.Client.workflow(id): position 1'),
        ('pawl/_client.py', r'def close\(self', r'\g<0>, added: int',
         'now needs pawl.Client.close: added'),
        ('pawl/_client.py', r'(?s)(def result\(.*?-> )Any', r'\1_T',
         'now needs pawl.Workflow.result: a caller that expects T'),
        ('pawl/_errors.py', r'self\.title = ', 'self.name = ',
         'no longer has pawl.StepError.title'),
        ('pawl/testing.py', r'attempt: int = 1', 'attempt: int = 0',
         'no longer has pawl.testing.make_step(attempt): default 1'),
        ('pawl/types.py', r'    before: Any\n', '', 'no longer has pawl.types.ValueChange.before'),
        ('pawl/types.py', r'"clock-jumped",', '',
         "no longer has pawl.Client.events(types): Iterable['clock-jumped']"),
        ('pawl/types.py', r'HistoryEventType = Literal\[', r'\g<0>"added",', None),
        ('pawl/_client.py', r'def why\(self', 'def why(self, added: int = 0', None),
        ('pawl/types.py', r'WorkflowStatus = Literal\[', r'\g<0>"added",', None),
    ],
    'typescript': [
        ('common.d.ts', r'parse as parseJson, ', '', 'no longer has index.parseJson'),
        ('client.d.ts', r'close\(\)', 'end()', 'no longer has index.Client.close'),
        ('client.d.ts', r'deploy\(source: string', 'deploy(source: number',
         'no longer has index.Client.deploy(0): string'),
        ('worker/worker.d.ts', r'stop\(\)', 'stop(added: number)',
         'now needs index.Worker.stop: argument 0'),
        ('feed.d.ts', r'interface FeedOptions .*\{', r'\g<0> added: number;',
         'now needs index.Client.events(0): added'),
        ('client.d.ts', r'(start<[^(]*\(definition: string, options\?: StartOptions)',
         r'start(other: number): never; \1 & { added: 1 }',
         'now needs index.Client.start(1): added'),
        ('errors.d.ts', r'readonly code: string', r'\g<0> | undefined',
         'now needs index.PawlError.code: a check for undefined'),
        ('client.d.ts', r'interface BaseClientOptions .*\{', r'\g<0> added?: number;', None),
        ('testing.d.ts', r'program\?: string', r'\g<0> | URL, added?: number', None),
    ],
    'go': [
        ('client.go', r'\) Close\(\)', ') End()', 'no longer has pawl.Client.Close'),
        ('client.go', r'Workflow\(id string', 'Workflow(id string, added ...int',
         'no longer has pawl.Client.Workflow: func(string) *Workflow'),
        ('api/types.go', r'(type ChildWorkflow struct \{\s+Namespace +)string', r'\1*string',
         'no longer has pawl/api.ChildWorkflow.Namespace: string'),
        ('errors.go', r'= "none"', '= "nothing"', 'no longer has pawl.OutcomeNone: = "none"'),
        ('pawltest/pawltest.go', r'func Start', 'func start', 'no longer has pawl/pawltest.Start'),
        ('client.go', r'type ClientOptions struct \{', r'\g<0>\nAdded int', None),
        ('client.go', r'NewClient\(options ', 'NewClient(renamed ', None),
    ],
    'java': [
        (f'{JAVA}/Api.java', r'record ChildWorkflow\(', r'\g<0>long added,',
         'no longer has Api$ChildWorkflow.Api$ChildWorkflow(String,String)'),
        (f'{JAVA}/Api.java', r'long max', 'Long max',
         'no longer has Api$ExceededQuota.max(): long'),
        (f'{JAVA}/Outcome.java', r'NONE,', '', 'no longer has Outcome.NONE'),
        (f'{JAVA}/JsonCodec.java', r'JsonCodec \{', r'\g<0> void added();',
         'now needs JsonCodec: an implementation of added()'),
        (f'{JAVA}/JsonCodec.java', r'throws IOException', 'throws Exception',
         'no longer has JsonCodec.write(Object): byte[] throws java.io.IOException'),
        (f'{JAVA}/Handler.java', r'public interface', 'interface', 'no longer has Handler'),
        (f'{JAVA}/JsonCodec.java', r'JsonCodec \{', r'\g<0> default void optional() {}', None),
        (f'{JAVA}/Outcome.java', r'UNKNOWN,', r'\g<0> ADDED,', None),
    ],
}  # fmt: skip


@pytest.fixture(autouse=True)
def typescript_built(language):
    if language == 'typescript':
        build_typescript(ROOT)  # also installs the compiler that reads the names


@pytest.mark.parametrize(('release', 'language'), SDKS, ids=str)
def test_names_remain(language, release):
    old, new = (names.read(language, names.folder(language, it)) for it in (release.build(), ROOT))
    intended = [f'no longer {line}' for line in INTENDED_BREAKS.get(language, ()) if line in old]
    removed = re.compile(rf'(no longer has|now needs) ({REMOVED.get(language, "$")})')
    assert [line for line in names.breaks(old, new) if not removed.match(line)] == sorted(intended)


@pytest.mark.parametrize(('release', 'language'), [(LAST, 'go')], ids=str)
def test_literals_without_field_names_remain(language, release):
    """Only the generated bodies of the HTTP API gain fields."""
    old, new = (names.read(language, names.folder(language, it)) for it in (release.build(), ROOT))
    literals = {line for line in old if re.match(r'literal (?!pawl/api\.)', line)}

    assert any(line.startswith('literal pawl.StepError: Type, ') for line in literals)
    assert literals - new == set()


@pytest.mark.parametrize(('release', 'language'), SDKS, ids=str)
def test_check_detects_a_changed_interface(release, language, tmp_path):
    tree = release.build()
    copy = shutil.copytree(names.folder(language, tree), tmp_path / 'sdk')
    old = names.read(language, copy)

    def apply(changes):
        for path, pattern, replacement, _ in changes:
            text, count = re.subn(pattern, replacement, (copy / path).read_text(), count=1)
            assert count == 1, pattern
            (copy / path).write_text(text)
        if language == 'java':
            sources = {copy / change[0] for change in CHANGES[language]}
            compile_java(copy / 'core/target/classes', tree / JAVA_DRIVER, *sources)
        return names.breaks(old, names.read(language, copy))

    assert apply(change for change in CHANGES[language] if not change[3]) == []
    breaking = [change for change in CHANGES[language] if change[3]]
    assert {change[3] for change in breaking} - set(apply(breaking)) == set()


@pytest.mark.parametrize(('release', 'language'), [(LAST, 'typescript')], ids=str)
def test_check_detects_an_error_that_takes_no_cause(release, language, tmp_path):
    old = names.read(language, names.folder(language, release.build()))
    copy = shutil.copytree(names.folder(language, ROOT), tmp_path / 'sdk')
    errors = copy / 'errors.d.ts'
    errors.write_text(errors.read_text().replace('cause?: unknown;', ''))

    found = names.breaks(old, names.read(language, copy))
    assert 'no longer has index.RejectedError(1).cause: unknown' in found


@pytest.mark.parametrize('language', ['typescript'])
def test_check_detects_a_duration_that_takes_only_numbers(language, tmp_path):
    copy = shutil.copytree(names.folder(language, ROOT), tmp_path / 'sdk')
    old = names.read(language, copy)
    duration = copy / 'duration.d.ts'
    duration.write_text(duration.read_text().replace('number | TemporalDuration;', 'number;'))

    found = names.breaks(old, names.read(language, copy))
    assert any(line.endswith(': Temporal.Duration') for line in found), found
