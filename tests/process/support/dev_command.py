"""Runs commands under `pawl dev --`, in a project in the case's directory."""
import contextlib
import json
import pathlib


def project(test, definitions=None, **settings):
    """Writes a pawl.yaml, and a definition for each name with its list of tasks."""
    folder = pathlib.Path(test.path('workflows'))
    folder.mkdir(exist_ok=True)
    for name, tasks in (definitions or {}).items():
        document = {'dsl': '1.0.3', 'namespace': 'default', 'name': name, 'version': '1.0.0',
                    'metadata': {'pawl': {'defaults': 'safe'}}}
        (folder / f'{name}.json').write_text(json.dumps({'document': document, 'do': tasks}))

    test.environment['TMPDIR'] = test.directory
    return test.write('pawl.yaml', json.dumps(
        {'namespaces': {'default': {'definitions': ['workflows'], **settings}}}))


def dev_words(test, script, *options):
    """In the script, `until_true COMMAND` waits, and $data is the cluster's directory."""
    prelude = '''cd "$0"; data=${PAWL_CONNECTION%/*}
        until_true() { until eval "$1"; do sleep 0.1; done; }
    '''
    return ['dev', test.path('pawl.yaml'), *options, '--', 'bash', '-ec', prelude + script,
            test.directory]


def chaos(test, script, *options):
    """Returns the verdict on a script that is expected to succeed."""
    outcome = test.pawl('-o', 'json', *dev_words(test, script, '--chaos', *options), deadline_s=400)
    verdict = outcome.json
    assert verdict['commandExitCode'] == 0, outcome.err
    assert outcome.code == (0 if verdict['passed'] else 1)
    return verdict


def processes_of(test):
    """Returns those that have inherited the case's TMPDIR."""
    found = []
    for path in pathlib.Path('/proc').glob('[0-9]*/environ'):
        with contextlib.suppress(OSError):
            if f'TMPDIR={test.directory}\0'.encode() in path.read_bytes():
                found.append(path.parent.name)
    return found


def lines_of(test, name):
    path = pathlib.Path(test.path(name))
    return path.read_text().splitlines() if path.exists() else []
