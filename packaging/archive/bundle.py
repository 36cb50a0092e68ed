"""Makes an installed tree independent of its place and of the machine's libraries.

Usage: bundle.py CONDA_PREFIX TREE
"""
import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

GLIBC = (2, 28)
# Name lookup needs the machine's own glibc.
SYSTEM = re.compile(r'(ld-linux-x86-64|lib(c|dl|m|pthread|resolv|rt|util))\.so\.\d')
PLUGINS = {
    'mariadb': [f'lib/mariadb/plugin/{name}.so' for name in (
        'caching_sha2_password', 'client_ed25519', 'dialog', 'mysql_clear_password', 'parsec',
        'sha256_password')],
    'sasl2': ['lib/sasl2/libgssapiv2.so'],
}
STATIC = ('age', 'rclone')  # they need no library, and patchelf rejects them
COMPILED_IN = ('include/msgpack.h', 'include/xxhash.h')


def headers(file: Path) -> str:
    return subprocess.check_output(['objdump', '-p', file], text=True,
                                   env=os.environ | {'LC_ALL': 'C'})


def needed(file: Path) -> list[str]:
    return [name for name in re.findall(r'NEEDED +(\S+)', headers(file))
            if not SYSTEM.fullmatch(name)]


def binaries(tree: Path) -> list[Path]:
    return [file for file in sorted(tree.rglob('*')) if file.name not in STATIC
            if file.is_file() and not file.is_symlink() and file.read_bytes()[:4] == b'\x7fELF']


def without_prefix(content: bytes, prefix: bytes) -> bytes:
    """Libraries would load settings and plugins from the builder's folder, which on another machine
    can belong to anyone. Points them to /etc, or to a folder that only root can create."""
    def replace(found: re.Match[bytes]) -> bytes:
        text = found[0].replace(prefix + b'/etc', b'/etc').replace(prefix, b'/usr/lib/pawl')
        return text.ljust(len(found[0]), b'\0')

    changed = re.sub(re.escape(prefix) + rb'[^\0]*', replace, content)
    assert len(changed) == len(content)
    return changed


def copy_libraries(conda: Path, tree: Path) -> list[str]:
    """Returns their paths in the conda prefix."""
    folder = tree / 'lib/pawl'
    copied, waiting = [], binaries(tree)

    def copy(path: str, to: Path) -> None:
        to.mkdir(parents=True, exist_ok=True)
        waiting.append(Path(shutil.copy(conda / path, to)))
        copied.append(path)

    for name, paths in PLUGINS.items():
        for path in paths:
            copy(path, folder / name)
    while waiting:
        file = waiting.pop()
        for name in needed(file):
            if not (folder / name).exists():
                copy(f'lib/mariadb/{name}' if 'mariadb' in name else f'lib/{name}', folder)
        subprocess.run([conda / 'bin/x86_64-conda-linux-gnu-strip', '--strip-debug', file],
                       check=True)
        # Unlike RUNPATH, RPATH wins over the user's LD_LIBRARY_PATH.
        subprocess.run([conda / 'bin/patchelf', '--force-rpath', '--set-rpath',
                        f'$ORIGIN/{os.path.relpath(folder, file.parent)}', file], check=True)
        file.write_bytes(without_prefix(file.read_bytes(), bytes(conda)))
    return copied


def copy_licenses(conda: Path, paths: list[str], folder: Path) -> None:
    shutil.copytree('/usr/share/common-licenses', folder / 'common-licenses')
    lines = []
    for name, licence, debian in (('cjose', 'MIT', 'libcjose0'),
                                  ('libcsv', 'LGPL-2.1-or-later', 'libcsv3')):
        (folder / name).mkdir()
        shutil.copy(f'/usr/share/doc/{debian}/copyright', folder / name)
        lines.append(f"{name}, {licence}: Debian's package {debian}")
    left = {(conda / path).resolve() for path in paths
            if not Path(path).name.startswith(('libcjose.', 'libcsv.'))}
    for record in sorted(conda.glob('conda-meta/*.json')):
        package = json.loads(record.read_text())
        if not (own := left & {conda.resolve() / path for path in package['files']}):
            continue
        left -= own
        name, info = package['name'], Path(package['extracted_package_dir'], 'info')
        is_gcc = 'GCC-exception' in package['license']
        shutil.copytree(conda / 'share/licenses/gcc-libs' if is_gcc else info / 'licenses',
                        folder / name)
        if 'GPL' in package['license'] and not is_gcc:  # names the source, and has the patches
            shutil.copytree(info / 'recipe', folder / name / 'recipe')
        lines.append(f"{name} {package['version']}, {package['license']}: "
                     f"conda-forge's build {package['build']}")
    if left:
        sys.exit(f'cannot find the licence of {sorted(map(str, left))}')
    (folder / 'INDEX').write_text('\n'.join(sorted(lines)) + '\n')


def problems(tree: Path) -> list[str]:
    """Returns the libraries and symbol versions that neither the tree nor the oldest glibc has."""
    found = []
    for file in binaries(tree):
        found += [f'{file.name} needs {name}' for name in needed(file)
                  if not (tree / 'lib/pawl' / name).exists()]
        for name, rows in re.findall(r'required from (\S+):\n((?: {4}.*\n)+)', headers(file)):
            versions = {row.split()[-1] for row in rows.splitlines()}
            if SYSTEM.fullmatch(name):
                versions -= {each for each in versions if re.fullmatch(r'GLIBC_[\d.]+', each)
                             and tuple(map(int, each[6:].split('.'))) <= GLIBC}
            elif (library := tree / 'lib/pawl' / name).exists():
                versions -= set(re.findall(r'^\d+ 0x\w+ 0x\w+ (\S+)', headers(library), re.M))
            found += [f'{file.name} needs {version} of {name}' for version in sorted(versions)]
    return found


def main(conda: Path, tree: Path) -> None:
    libraries = copy_libraries(conda, tree)
    shutil.copytree(conda / 'share/zoneinfo', tree / 'share/pawl/zoneinfo')
    shutil.copy(conda / 'ssl/cacert.pem', tree / 'share/pawl/ca-certificates.crt')
    copy_licenses(conda, [*libraries, *COMPILED_IN, 'share/zoneinfo/UTC', 'ssl/cacert.pem'],
                  tree / 'share/doc/pawl/licenses')
    shutil.copy(Path(__file__).with_name('README.txt'), tree)
    if found := problems(tree):
        sys.exit('\n  '.join(['the archive would not run everywhere:', *found]))


if __name__ == '__main__':
    main(*map(Path, sys.argv[1:]))
