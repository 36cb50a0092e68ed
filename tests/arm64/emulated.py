"""Runs a command as root in namespaces where arm64 programs start like native ones.

    python3 tests/arm64/emulated.py build/arm64/bin/pawl version

From Linux 6.7 on, each user namespace can have its own binfmt_misc, so the machine's is unchanged.
"""
import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CACHE = Path(os.environ.get('XDG_CACHE_HOME') or Path.home() / '.cache', 'pawl')
LIBRARIES = CACHE / 'arm64-libraries/usr/lib/aarch64-linux-gnu'

# The ELF header of an executable or a shared object for machine 0xb7. The mask ignores the ABI.
MAGIC = b'\x7fELF\x02\x01\x01' + bytes(9) + b'\x02\x00\xb7\x00'
MASK = b'\xff' * 7 + b'\x00' + b'\xff' * 8 + b'\xfe\xff\xff\xff'


def map_all_users() -> None:
    """Enters a user namespace in which every ID stays itself. Only an outsider can write that."""
    reader, writer = os.pipe()
    helper = os.fork()
    if helper == 0:
        os.close(writer)
        os.read(reader, 1)
        for name in ('uid_map', 'gid_map'):
            Path(f'/proc/{os.getppid()}/{name}').write_text('0 0 4294967295')
        os._exit(0)

    os.unshare(os.CLONE_NEWUSER | os.CLONE_NEWNS)
    os.close(writer)
    os.close(reader)
    if os.waitpid(helper, 0)[1] != 0:
        sys.exit('cannot map the users; run this as root')


def mount(*words: str | Path) -> None:
    subprocess.run(['mount', '--no-mtab', *words], check=True)


def register_emulator(folder: Path) -> None:
    """With the flag F, the kernel opens the emulator now, so that it also runs in other roots."""
    static = ROOT / 'build/tools/qemu-aarch64-static'
    emulator = static if static.exists() else '/usr/bin/qemu-aarch64'
    magic, mask = (''.join(f'\\x{byte:02x}' for byte in each) for each in (MAGIC, MASK))
    folder.mkdir()
    mount('-t', 'binfmt_misc', 'none', folder)
    (folder / 'register').write_text(f':arm64:M::{magic}:{mask}:{emulator}:F')


def add_libraries(folder: Path) -> None:
    """Puts them where Debian would, so that the programs need no variable."""
    folder.mkdir()
    (folder / 'aarch64-linux-gnu').symlink_to(LIBRARIES)
    (folder / 'ld-linux-aarch64.so.1').symlink_to(LIBRARIES / 'ld-linux-aarch64.so.1')
    mount('-t', 'overlay', 'none', '-o', f'lowerdir={folder}:/usr/lib', '/usr/lib')


def main() -> None:
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    map_all_users()
    mount('--make-rprivate', '/')

    scratch = ROOT / 'build/arm64/emulation'
    scratch.mkdir(exist_ok=True)
    mount('-t', 'tmpfs', 'none', scratch)
    register_emulator(scratch / 'binfmt')
    add_libraries(scratch / 'libraries')

    # The default model has every feature, and emulating pointer authentication is slow.
    os.execvpe(sys.argv[1], sys.argv[1:], os.environ | {'QEMU_CPU': 'neoverse-n1'})


if __name__ == '__main__':
    main()
