"""Every script explains itself."""
import os
import subprocess

from jobs import ROOT


def test_every_script_prints_its_help():
    scripts = [path for path in (ROOT / 'scripts').iterdir()
               if path.is_file() and os.access(path, os.X_OK)]
    assert ROOT / 'scripts/bench' in scripts

    for script in scripts:
        ended = subprocess.run([script, '--help'], capture_output=True, text=True, check=False)
        assert ended.returncode == 0 and f'scripts/{script.name}' in ended.stdout, ended
