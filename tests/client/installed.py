#!/usr/bin/env python3
"""What is installed is enough for a program outside of the tree, wherever it was put.

  1. A program in C99, and the same in C++, builds from pkg-config's word alone and runs, after the
     installed tree was moved.
  2. pawl.h defines and declares nothing but PAWL_ and pawl_ names, beside what its three standard
     headers bring.
  3. The functions that it declares and those that the library exports are the same.
  4. The short header is enough for the examples, in C++ too, and for the guide's fragments.

Usage: installed.py BUILD_DIR
"""
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

PROGRAM = r'''
#include <pawl.h>
#include <stdio.h>

int main(void)
{
    struct pawl *pawl;
    struct pawl_diag diag = {"", 0, 0};
    static struct pawl_options options;
    enum pawl_error error;
    options.size = sizeof options;
    options.connection = "pawl://127.0.0.1:1?cluster=AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8"
                         "&secret=AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8";
    options.timeout_ms = 50;
    if (pawl_open(&options, &pawl, &diag) != PAWL_OK)
        return 1;
    error = pawl_status(pawl, NULL, &diag);
    pawl_close(pawl);
    puts(pawl_error_name(error));
    return 0;
}
'''
STANDARD = '#include <stdbool.h>\n#include <stddef.h>\n#include <stdint.h>\n'


def run(*command, **named):
    ended = subprocess.run([str(word) for word in command], capture_output=True, text=True, **named)
    if ended.returncode != 0:
        sys.exit(f'{" ".join(map(str, command))}\n{ended.stdout}{ended.stderr}')
    return ended.stdout


def install(build, directory):
    for component in ('library', 'development'):
        run('cmake', '--install', build, '--prefix', directory / 'first', '--component', component)
    (directory / 'first').rename(directory / 'moved')
    return next((directory / 'moved').rglob('pawl.pc')).parent


def check_programs(directory, flags, libraries):
    environment = dict(os.environ, LD_LIBRARY_PATH=str(libraries))
    for compiler, suffix in ((['cc', '-std=c99'], '.c'), (['c++', '-std=c++11'], '.cpp'),
                             (['c++', '-std=c++26'], '.cpp')):
        if shutil.which(compiler[0]) is None:
            print(f'{compiler[0]} is not installed: not tried')
            continue
        source = directory / f'program{suffix}'
        source.write_text(PROGRAM)
        run(*compiler, '-Wall', '-Wextra', '-Wpedantic', '-Werror', '-o', directory / 'program',
            source, *flags)
        said = run(directory / 'program', env=environment).strip()
        if said != 'NO_LEADER':
            sys.exit(f'the program built by {compiler} said {said!r}')


def check_examples(flags):
    """The process tests build them as C."""
    root = pathlib.Path(__file__).resolve().parents[2]
    flags = ['-fsyntax-only', '-Wall', '-Werror', *(flag for flag in flags if flag[:2] == '-I')]
    names = ('hello/hello.c', 'starter/c/worker.c', 'library/order.c', 'library/greeter.c',
             'library/epoll.c', 'library/libuv.c')
    run('c++', '-std=c++20', *flags, '-xc++', *(root / 'examples' / name for name in names))
    guide = (root / 'docs/reference/c.md').read_text()
    handlers = re.findall(r'^```c\n(static .*?)^```$', guide, re.S | re.M)
    if not handlers:
        sys.exit('the guide has no handler')
    run('cc', *flags, '-Wno-unused-function', '-xc', '-',
        input='#include <pawl_client.h>\n' + ''.join(handlers))


def macros(text, flags):
    return {line.split()[1].split('(')[0]
            for line in run('cc', '-dM', '-E', '-', *flags, input=text).splitlines()}


def declared(header):
    """Names that the header gives to the program: tags, enumerators, functions and types."""
    text = re.sub(r'/\*.*?\*/', ' ', header, flags=re.S)
    text = re.sub(r'^#.*?(?<!\\)$', '', text, flags=re.M | re.S)
    tags = set(re.findall(r'\b(?:struct|enum|union)\s+(\w+)', text))
    enumerators = {name for body in re.findall(r'\benum\s+\w+\s*\{(.*?)\}', text, re.S)
                   for name in re.findall(r'(\w+)\s*(?:=[^,}]*)?(?:,|$)', body.strip())}
    types = set(re.findall(r'\btypedef\b[^;]*?\(\*(\w+)\)', text))
    text = re.sub(r'\{[^{}]*\}', '', re.sub(r'\btypedef\b[^;]*;', '', text))
    functions = set(re.findall(r'(\w+)\s*\([^()]*\)\s*;', text))
    return tags | enumerators | types, functions


def exported(library):
    rows = run('nm', '-D', '--defined-only', library).splitlines()
    return {row.split()[2].split('@')[0] for row in rows if row.split()[1] == 'T'}


def main():
    build = pathlib.Path(sys.argv[1]).resolve()
    with tempfile.TemporaryDirectory(prefix='pawl-installed.') as name:
        directory = pathlib.Path(name)
        pc = install(build, directory)
        flags = run('pkg-config', '--cflags', '--libs', 'pawl',
                    env=dict(os.environ, PKG_CONFIG_PATH=str(pc))).split()
        check_programs(directory, flags, pc.parent)
        check_examples(flags)
        header = ''.join(path.read_text() for path in (directory / 'moved').rglob('pawl*.h'))
        names, functions = declared(header)
        defined = macros('#include <pawl.h>\n', flags) - macros(STANDARD, flags)
        strangers = sorted(name for name in names | functions | defined
                           if not re.match(r'(pawl|PAWL_\w+$|pawl_\w+$)', name))
        provided = exported(next((directory / 'moved').rglob('libpawl.so')))
    if strangers or functions != provided or len(
        functions) < 40 or 'PAWL_E_INVALID' not in names or 'PAWL_OK' not in names:
        sys.exit(f'strangers: {strangers}; declared only: '
                 f'{sorted(functions - provided)}; exported only: '
                 f'{sorted(provided - functions)}; '
                 f'{len(functions)} functions, {len(names)} other names')
    print(f'{len(functions)} functions, {len(names)} other names, {len(defined)} macros')


main()
