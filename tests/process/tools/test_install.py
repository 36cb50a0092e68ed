"""`cmake --install` under another prefix: the units, the man pages and shell completion."""
import os
import pathlib
import pty
import re
import subprocess

import pytest

# A line, and what it is after one press of the Tab key.
COMPLETIONS = {
    'pawl inci': 'pawl incident',
    'pawl help inci': 'pawl help incident',
    'pawl -n wf --nodes a:1 wf hist': 'pawl -n wf --nodes a:1 wf history',
    'pawl wf start x --on-c': 'pawl wf start x --on-conflict',
    'pawl wf start x --on-conflict use': 'pawl wf start x --on-conflict use-existing',
    'pawl wf ls --output=j': 'pawl wf ls --output=json',
    'pawl wf ls -c sta': 'pawl wf ls -c staging',
    'pawl context use sta': 'pawl context use staging',
    'pawl incident resolve "a b" giv': 'pawl incident resolve "a b" give-up',
    'pawl cluster token del': 'pawl cluster token delete',
    'pawl def lint a.yaml ord': 'pawl def lint a.yaml order.yaml',
    'pawl wf ls --connection=ord': 'pawl wf ls --connection=order.yaml',
    'pawl wf show ord': 'pawl wf show ord',
    'pawl wf start x --reas': 'pawl wf start x --reas',
}


def run(*words, **named):
    ended = subprocess.run(words, capture_output=True, text=True, check=False, **named)
    assert (ended.returncode, ended.stderr) == (0, ''), ended
    return ended.stdout


def install(test):
    prefix = pathlib.Path(test.path('prefix'))
    for component in ('node', 'kafka', 'sql'):
        run('cmake', '--install', test.options.build, '--prefix', prefix, '--component', component)
    return prefix


def test_units_and_man_pages(test):
    prefix = install(test)
    units = sorted(prefix.glob('lib/systemd/system/*'))
    assert [unit.name for unit in units] == ['pawl-connect@.service', 'pawl.service']
    assert run('systemd-analyze', 'verify', *units) == ''
    for unit in units:
        assert not re.search(r'(/usr|/etc)/', unit.read_text().replace(f'{prefix}/etc/', '')), unit
    command = re.search('^ExecStart=(.*)', units[-1].read_text(), re.M)[1].split()
    assert command == [f'{prefix}/bin/pawl', 'serve', f'{prefix}/etc/pawl/pawl.yaml']
    settings = run(prefix / 'bin/pawld', '--data', test.path('data'), '--check-config')
    keys = re.findall(r'^([a-z-]+):', settings, re.M)

    def page(name):
        return run('man', '--warnings', '-M', prefix / 'share/man', name,
                   env={**os.environ, 'MANWIDTH': '80', 'LC_ALL': 'C.UTF-8'})
    assert len(keys) > 10 and set(keys) <= set(re.findall('--([a-z-]+)', page('pawld')))
    overview, commands = page('pawl'), test.commands()
    pages = {noun: page(f'pawl-{noun}') for noun in {name.split()[0] for name in commands}}
    assert all(f'pawl-{noun}(1)' in overview for noun in pages)
    for name in commands:
        own_help = test.pawl_ok(*name.split(), '--help').out.split('global options')[0]
        for text in (f'pawl {name}', *re.findall(r'^  .{4}(--[a-z-]+)', own_help, re.M)):
            assert text in pages[name.split()[0]]


def type_into(shell, setup, directory, environment):
    """Types each line and a Tab into an interactive shell, and returns the completed lines."""
    ours, theirs = pty.openpty()
    with subprocess.Popen(['setsid', '--ctty', '--wait', *shell], stdin=theirs, stdout=theirs,
                          stderr=theirs, cwd=directory, env=environment) as process:
        os.close(theirs)

        def enter(keys):
            # The shell prints the prompt after it has taken the terminal out of line mode.
            os.write(ours, keys.encode())
            output = ''
            while not re.search(r'<<(.*?)>>.*ready>', output, re.S):
                output += os.read(ours, 4096).decode(errors='replace')
            return re.findall(r'<<(.*?)>>', output, re.S)[-1].strip()
        try:
            enter(f"""{setup}; show() {{ printf '<%s>\\n' "<$1>"; }}; PS1=rea'dy> '; show\n""")
            # Ctrl-A and Ctrl-E move to the start and the end of the line.
            return [enter(f"{line}\t\x01show '\x05'\n") for line in COMPLETIONS]
        finally:
            os.close(ours)
            process.kill()


def complete_in_fish(prefix, directory, environment):
    script = 'set fish_complete_path $argv[1]; for line in $argv[2..]; complete -C $line; echo; end'
    output = run('fish', '--no-config', '-c', script, prefix / 'share/fish/vendor_completions.d',
                 *COMPLETIONS, cwd=directory, env=environment)
    answers = re.findall(r'((?:.+\n)*)\n', output)
    return [re.sub(r'\S+$', '', line) + re.sub(r'\t.*', '', answer).strip() if answer else line
            for line, answer in zip(COMPLETIONS, answers, strict=True)]


@pytest.mark.parametrize('shell', ['bash', 'zsh', 'fish'])
def test_completion(test, shell):
    prefix = install(test)
    test.write('order.yaml', '')
    test.pawl_ok('context', 'add', 'staging', f'pawl://a:1?cluster={43 * "A"}&secret={43 * "A"}')
    environment = {**test.environment, 'PATH': f'{prefix}/bin:/usr/bin:/bin', 'TERM': 'xterm',
                   'HOME': test.directory, 'XDG_DATA_DIRS': f'{prefix}/share'}
    if shell == 'fish':
        lines = complete_in_fish(prefix, test.directory, environment)
    elif shell == 'bash':
        lines = type_into(['bash', '--norc'], 'source /usr/share/bash-completion/bash_completion',
                          test.directory, environment)
    else:
        setup = (f'fpath+={prefix}/share/zsh/site-functions; bindkey -e; '
                 'autoload compinit; compinit -u -D')
        lines = type_into(['zsh', '-f'], setup, test.directory, environment)
    assert lines == list(COMPLETIONS.values())
