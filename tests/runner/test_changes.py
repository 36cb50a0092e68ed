"""What scripts/test --changed selects in this tree."""
import subprocess

import pytest

import changes
from shipped import CASES
from tiers import STAGES


def test_the_changed_files(tmp_path, monkeypatch):
    monkeypatch.setattr(changes, 'ROOT', tmp_path)
    subprocess.run(['sh', '-ec', """
        commit() { git add -A; git -c user.name=a -c user.email=a@example.com commit -qm a; }
        git init -qb main; for name in same edited moved; do echo $name >$name; done
        echo ignored >.gitignore; commit; git switch -qc fix
        git mv moved 'ä b'; commit; echo >edited; touch new ignored"""], cwd=tmp_path, check=True)
    assert changes.since('')[1] == ['edited', 'moved', 'new', 'ä b']
    assert changes.since('HEAD') == ('HEAD', ['edited', 'new'])
    with pytest.raises(ValueError, match='edited'):
        changes.since('edited')


def test_the_selection():
    users = changes.read_users()

    def select(*paths):
        return {job.name: ' '.join(job.arguments) if job.is_partial else 'all'
                for job in changes.select(paths, users)}

    page = select('docs/start.md')
    assert page.keys() == {'style-rules', 'ctest', 'cases'}
    assert 'test_manual.py::test_the_tutorial' in page['cases'] and 'docs_pages' in page['ctest']
    assert 'workflow_language_test' in select('docs/reference/language/tasks.md')['ctest']

    for path in ('raft/README.md', 'docs/images/designer.png', '.github/workflows/test.yaml'):
        assert 'all' not in select(path).values() and 'sdk-cases' not in select(path), path
    assert 'test_sql_steps.py' in select('programs/sql/deleted.c')['cases']
    assert 'client_installed_test' in select('client/libpawl.map')['ctest']

    for program, prefix in CASES.items():
        main = f'programs/{program.removeprefix("pawl-")}/main.c'
        chosen = select(main)
        assert prefix in chosen['cases'] and chosen['linters'] == main
        assert 'test_wipe.py' not in chosen['cases'] and 'seeds' not in chosen
    header = select('programs/kafka/registry/download.h')
    assert 'kafka_avro_test' in header['ctest'] and 'raft' not in header['ctest']
    assert 'test_schemas.py' in header['cases']

    engine = select('workflow/decide.c')
    assert {engine[name] for name in ('cases', 'sdk-cases', 'browser', 'seeds')} == {'all'}
    assert 'workflow_transcript_test' in engine['ctest'] and 'workflow_repair' in engine['random']
    assert 'test_webhooks.py' in select('tests/process/support/hooks.py')['cases']
    assert 'test_traces.py' in select('tests/process/observability/receiver.py')['cases']
    assert 'transcript_test' in select('tests/transcripts/workflow/repair.txt')['ctest']
    assert 'test_abi.py' in select('tests/compat/abi.py')['compat']
    assert select('sdk/go/client.go').keys() >= {'sdk-lint', 'sdk-unit', 'sdk-cases'}
    assert select('console/src/lib/json.ts').keys() >= {'console-lint', 'console-unit', 'browser'}

    for path in ('unknown.xyz', 'raft/deleted.c', 'cmake/pawl.cmake', 'examples/hello/hello.yaml',
                 'tests/gateway/test_deleted.py'):
        chosen = select('docs/start.md', path)
        assert {chosen[name] for name in STAGES['all-cases']} == {'all'}, path
