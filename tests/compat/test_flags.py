"""Today's programs accept the commands, flags and configuration files of the last release."""

import re
import subprocess

import command_line
import pytest
from releases import LAST

# The changelog has the upgrade step of each, and that of --names legacy.
REMOVED = {'node compact', 'worker drain --over', 'auth create --kind person',
           'def deploy --pedantic', 'def lint --pedantic', 'def ls --unsafe',
           'wf ls --status failed', 'wf count --status failed', 'wf keys --status failed',
           'backup restore --paused', 'offline recover --paused'}


def _rejected_today(test, today, release):
    test.cluster(1)  # never started: a command that ran by mistake would reach nothing
    release.programs().use(test)
    helps = command_line.commands(test)
    assert ('--on-conflict', 'terminate') in command_line.flags(helps['wf start'])
    today.use(test)
    return [
        rejection
        for command, text in helps.items()
        for rejection in command_line.rejected(test, command, [
            flag for flag in command_line.flags(text) if flag != ('--names', 'legacy')])
        if rejection not in REMOVED
    ]


@pytest.mark.parametrize('release', [LAST], ids=str)
def test_commands_and_flags_remain(test, today, release):
    assert _rejected_today(test, today, release) == []


def test_check_detects_a_lost_command_flag_or_choice(test):
    wanted = [('--limit', '1'), ('--voters', '1'), ('--status', 'asleep')]
    assert command_line.rejected(test, 'wf vanish', wanted) == ['wf vanish']
    assert command_line.rejected(test, 'wf ls', wanted) == [
        'wf ls --voters 1',
        'wf ls --status asleep',
    ]


def _settings(programs, *words):
    text = subprocess.check_output([programs.pawld, *words, '--check-config'], text=True)
    return text, set(re.findall(r'(?m)^([a-z-]+): ("[^"]*"|\S+)', text))


@pytest.mark.parametrize('release', [LAST], ids=str)
def test_settings_of_pawld_remain(today, release, tmp_path):
    old = release.programs()
    _, defaults = _settings(old, '--data', tmp_path)
    assert defaults <= _settings(today, '--data', tmp_path)[1]

    # A setting without a default is an address, except for the cluster version.
    values = {name: value.strip('"') or '127.0.0.1:1' for name, value in defaults}
    values['max-cluster-version'] = str(old.cluster_version)
    words = [f'--{key}' if text == 'false' else f'--{key}={text}' for key, text in values.items()]
    text, settings = _settings(old, *words)
    assert len(settings) == len(values) > 1
    assert settings <= _settings(today, *words)[1]
    (tmp_path / 'pawld.yaml').write_text(text)
    assert settings <= _settings(today, '--config', tmp_path / 'pawld.yaml')[1]
