"""The retention rules of pawl.yaml and those of commands."""
from pathlib import Path
from typing import Any

from cluster import wait_until
from machines import Site

DAY_MS = 86_400_000


def test_only_a_rule_of_the_file_leaves_with_its_line(test: Any) -> None:
    names = ('own', 'gone', 'replaced', 'lengthened')
    site = Site(test, namespaces={name: {'connect': False, 'retention': '30d'} for name in names})
    [machine] = site.start()
    machine.pawl('-n', 'replaced', 'retention', 'set', '7d')
    machine.pawl('-n', 'lengthened', 'retention', 'set', '30d', '--failed', 'forever')
    machine.pawl('-n', 'own', 'retention', 'set', '1d', '--definition', 'ping')
    machine.pawl('-n', 'unlisted', 'retention', 'set', '30d')

    site.settings['namespaces'] = {name: {'connect': False} for name in names if name != 'gone'}
    site.write()
    machine.reload()
    wait_until('the two rules to leave', lambda: {
        (rule['namespace'], rule['definition'], rule['keepMs'] // DAY_MS)
        for rule in machine.pawl('retention', 'ls')['rules']} == {
            ('own', 'ping', 1), ('replaced', None, 7), ('lengthened', None, 30),
            ('unlisted', None, 30)})


def test_a_command_keeps_what_it_does_not_name(test: Any) -> None:
    [machine] = Site(test).start()

    def failed_period(*words: str) -> Any:
        return machine.pawl('retention', 'set', *words)['rules'][-1].get('keepFailedMs', 'none')

    assert failed_period('7d', '--failed', 'forever') is None
    assert failed_period('14d') is None
    assert failed_period('1d', '--definition', 'ping') is None
    assert failed_period('14d', '--failed', '90d') == failed_period('30d') == 90 * DAY_MS
    assert failed_period('100d') == 'none'

    for words in (['6m'], ['1m', '--failed', '1d'], ['PT1M', '--failed', '6m']):
        rejected = test.pawl('--connection', machine.data / 'pawl.sock', 'retention', 'set', *words)
        assert rejected.code != 0 and 'minutes or months' in rejected.err
    assert machine.pawl('retention', 'ls')['rules'][-1]['keepMs'] == 100 * DAY_MS


def test_archiving_overrides_no_shorter_rule_in_silence(test: Any) -> None:
    Path(test.path('archive')).mkdir()
    shop: dict[str, Any] = {'connect': False}
    site = Site(test, archive={'to': 'archive'}, namespaces={'shop': shop})
    [machine] = site.start()
    retention = ('--connection', machine.data / 'pawl.sock', '-n', 'shop', 'retention')
    test.pawl_ok(*retention, 'set', '1d', '--definition', 'scan')

    shop |= {'archiveAfter': '30d', 'retention': '7d'}
    site.write()
    assert 'would delete nothing' in test.pawl('serve', site.file, '--check').err

    del shop['retention']
    site.write()
    machine.reload()
    machine.wait_log("suspends the shorter retention of 'scan'")
    wait_until('the final upgrade', lambda: machine.pawl('node', 'status')['clusterVersion'] >= 17)
    assert test.pawl(*retention, 'set', '1d', '--definition', 'other').code == 4
    test.pawl_ok(*retention, 'set', '90d', '--definition', 'scan')
    machine.reload()
    machine.wait_ready()
