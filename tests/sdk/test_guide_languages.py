"""The guides work in the language of each tab. test_guides.py follows the tabs for Python."""
import os

import pytest

from cluster import ROOT
from reader import Reader, read

GO_MODULE = f"""module example
go 1.27
require pawl.example/pawl v0.0.0
replace pawl.example/pawl => "{ROOT}/sdk/go"
"""
PKG_CONFIG = """Name: pawl
Description: the build tree
Version: 0
Cflags: -I{0}/installed -Wall -Werror
Libs: -L{0} -Wl,-rpath,{0} -lpawl
"""


@pytest.mark.parametrize('language', ['TypeScript', 'Go', 'Java', 'C'])
@pytest.mark.slow
def test_the_examples(test, language):
    reader = Reader(test, language)
    (reader.folder / 'go.mod').write_text(GO_MODULE)
    (reader.folder / 'pawl.pc').write_text(
        PKG_CONFIG.format(os.path.abspath(f'{test.options.build}/client')))
    reader.environment.update(
        HOME=os.environ['HOME'], GOFLAGS='-buildvcs=false', GOPROXY='off',
        PKG_CONFIG_PATH=str(reader.folder),
        CLASSPATH=f'.:{ROOT}/tests/sdk/drivers/java/target/dependency/*',
        JAVA_TOOL_OPTIONS='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC')

    for guide in ('workers', 'starting', 'signals', 'errors'):
        reader.follow(read(guide))
