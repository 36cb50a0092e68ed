"""Builds and tests the project of `pawl init --lang c`, outside the checkout."""
import pathlib
import subprocess


def check_c_starter(test, pawl, *cmake_options, **variables):
    """`pawl` is the command that writes the project, and that its test uses."""
    project = pathlib.Path(test.path('My Orders'))
    commands = project.with_name('commands')  # only this one, not the rest of its folder
    commands.mkdir()
    (commands / 'pawl').write_text(f'#!/bin/sh\nexec "{pawl}" "$@"\n')
    (commands / 'pawl').chmod(0o755)
    environment = {**test.environment, 'TMPDIR': test.directory, **variables}
    environment['PATH'] = f'{commands}:{environment["PATH"]}'

    def run(*words, cwd=project):
        ended = subprocess.run([str(word) for word in words], cwd=cwd, env=environment, text=True,
                               stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        assert ended.returncode == 0, ended.stdout
        return ended.stdout

    run('pawl', 'init', project, '--lang', 'c', cwd=test.directory)
    if cmake_options:
        run('cmake', '-B', 'build', *cmake_options)
    setup, _, tests, _ = (block.partition('\n```')[0] for block in
                          (project / 'README.md').read_text().split('```sh\n')[1:])
    build, _ = setup.splitlines()
    assert 'worker.c:' not in run('sh', '-ec', build)  # the compiler has no warning
    assert (project / 'build/worker').exists()
    assert '100% tests passed out of 1' in run('sh', '-ec', tests)
    return project
