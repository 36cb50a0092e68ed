"""`pawl cluster prepare`, and how pawld reads its formation file."""
import json
import pathlib
import subprocess

import pytest
import yaml

MEMBERS = ['n1=a.test:4770', 'n2=b.test:4770', 'n3=[::1]:4770']
FILES = {'formation.json', 'admin.pawl', 'gateway.pawl', 'cookie.key', 'stats.key', 'stats.pawl'}


def _words(test, directory='secrets'):
    return ['cluster', 'prepare', *MEMBERS, '--credential', 'stats=*/read', '--out',
            test.path(directory)]


def _contents(test, directory='secrets'):
    return {path.name: path.read_text() for path in pathlib.Path(test.path(directory)).iterdir()}


def _check_one_set(files, key):
    assert set(files) == FILES
    assert files['gateway.pawl'] == f'pawl://a.test:4770,b.test:4770,[::1]:4770?cluster={key}'
    for name in ('admin.pawl', 'stats.pawl'):
        assert files[name].startswith(files['gateway.pawl'] + '&secret=')
        assert files[name].split('&secret=')[1] not in files['formation.json']
    assert len(set(files.values())) == len(FILES)


def case_a_directory_is_written_once(test):
    racers = [subprocess.Popen(test.words('-o', 'json', *_words(test)), stdout=subprocess.PIPE)
              for _ in range(4)]
    answers = [json.loads(racer.communicate()[0]) for racer in racers]
    assert sorted(answer['existing'] for answer in answers) == [False, True, True, True]
    files = _contents(test)
    for answer in answers:
        _check_one_set(files, answer['clusterKey'])
    assert {path.stat().st_mode & 0o777
            for path in pathlib.Path(test.path('secrets')).iterdir()} == {0o600}

    for words in (MEMBERS, [*MEMBERS, '--credential', 'stats=admin'],
                  ['n1=a.test:4770', '--credential', 'stats=*/read']):
        assert test.pawl('cluster', 'prepare', *words, '--out', test.path('secrets')).code == 4
    assert _contents(test) == files

    pathlib.Path(test.path('secrets', 'formation.json')).unlink()
    del files['formation.json']
    assert test.pawl(*_words(test)).code == 4
    assert _contents(test) == files


def case_members_are_changed_into_a_new_file(test):
    def change(source, target, *words):
        return test.pawl('cluster', 'prepare', *words, '--from', test.path(source),
                         '--out', test.path(target))
    test.pawl_ok(*_words(test))
    files = _contents(test)
    assert change('secrets/formation.json', 'moved', 'n4=d.test:4770').code == 0
    for _ in range(2):
        assert change('moved/formation.json', 'again', 'n5=e.test:4770').code == 0
    assert {name: json.loads(text) for name, text in _contents(test, 'again').items()} == {
        'formation.json': {**json.loads(files['formation.json']),
                           'format': 'pawl-changed-formation-1',
                           'founder': 'a.test:4770',
                           'members': [{'name': 'n5', 'client': 'e.test:4770'}]}}

    assert change('secrets/formation.json', 'secrets', *MEMBERS).code == 4
    assert _contents(test) == files
    test.pawl_ok(*_words(test, 'other'))
    assert change('other/formation.json', 'moved', 'n4=d.test:4770').code == 4
    nameless = json.loads(_contents(test, 'again')['formation.json'])
    del nameless['founder']
    test.write('nameless.json', json.dumps(nameless))
    for source, words in (('secrets/formation.json', MEMBERS[:2]), ('missing', MEMBERS),
                          ('secrets', MEMBERS), ('secrets/admin.pawl', MEMBERS),
                          ('nameless.json', MEMBERS),
                          ('secrets/formation.json', [*MEMBERS, '--credential', 'a=admin'])):
        assert change(source, 'never', *words).code == 2
    assert not pathlib.Path(test.path('never')).exists()


def case_a_killed_run_is_completed(test):
    for _ in range(1 + len(FILES)):  # each run writes one file
        test.pawl_killed_at('prepared-file-written', *_words(test))
    before = _contents(test)
    answer = test.pawl_ok('-o', 'json', *_words(test)).json
    _check_one_set(_contents(test), answer['clusterKey'])
    assert _contents(test).items() <= before.items()


@pytest.mark.parametrize('output', [[], ['-o', 'json']])
def case_a_secret(test, output):
    secret = yaml.safe_load(test.pawl_ok(*output, *_words(test)[:-2], '--kubernetes-secret',
                                         'no').out)
    files = secret.pop('stringData')
    assert secret == {'apiVersion': 'v1', 'kind': 'Secret', 'metadata': {'name': 'no'},
                      'type': 'Opaque', 'immutable': True}
    _check_one_set(files, files['gateway.pawl'].split('cluster=')[1])
    assert [member['name'] for member in json.loads(files['formation.json'])['members']] == [
        'n1', 'n2', 'n3']


def case_mistakes_write_nothing(test):
    out = ['--out', test.path('secrets')]
    for words, message in (
            (MEMBERS, 'either --out DIR or'),
            ([*MEMBERS, '--kubernetes-secret', 'My_Secret'], 'invalid Secret name'),
            ([*MEMBERS[:2], *out], '1, 3, 5, 7 or 9 initial members, not 2'),
            (['n1', *out], 'NAME=HOST:PORT'),
            (['n1=host', *out], 'HOST:PORT'),
            (['n1=a:1', 'n1=b:1', 'n3=c:1', *out], 'listed twice'),
            (['n1=a:1', 'n2=a:1', 'n3=c:1', *out], 'two members have the address'),
            ([*MEMBERS, *out, '-n', 'shop'], '--namespace does not apply'),
            *(([*MEMBERS, *out, '--credential', pair], message) for pair, message in (
                ('../up=read', 'invalid credential name'), ('admin=read', 'already in use'),
                ('formation=read', 'already in use'), ('gateway=read', 'reserved'),
                ('x=raed', 'not a permission'), ('x=join', 'only to join tokens')))):
        outcome = test.pawl('cluster', 'prepare', *words)
        assert outcome.code == 2 and message in outcome.err, outcome
    assert not pathlib.Path(test.path('secrets')).exists()


def case_pawld_rejects_an_unusable_file(test):
    node = test.cluster(1).nodes[0]
    test.pawl_ok('cluster', 'prepare', 'other=a.test:4770', '--out', test.path('secrets'))
    text = _contents(test)['formation.json']
    secret = json.loads(text)['clusterSecret']
    for path, message in (
            (test.path('missing'), 'No such file'),
            (test.path('secrets'), 'Is a directory'),
            (test.path('secrets', 'admin.pawl'), 'not valid JSON'),
            (test.write('empty', ''), 'not valid JSON'),
            (test.write('cut', text[:text.index(secret) + 43]), 'not valid JSON'),
            (test.write('key', text.replace(secret, secret[:-1])), '"clusterSecret" is missing'),
            (test.write('newer', text.replace('formation-1', 'formation-2')), '"format" is not'),
            (test.path('secrets', 'formation.json'), 'no member named "n1"')):
        node.more = ['--formation', path]
        assert node.start(wait=False).wait() == 1
        assert message in node.said() and secret[:20] not in node.said()
