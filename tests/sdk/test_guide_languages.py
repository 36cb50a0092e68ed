"""The guides work in the language of each tab, and so does the client of each SDK's guide."""
import os

import pytest

from cluster import ROOT
from reader import Reader, read

GO_MODULE = f"""module example
go 1.19
require pawl.example/pawl v0.0.0
replace pawl.example/pawl => "{ROOT}/sdk/go"
"""
PKG_CONFIG = """Name: pawl
Description: the build tree
Version: 0
Cflags: -I{0}/installed -Wall -Werror
Libs: -L{0} -Wl,-rpath,{0} -lpawl
"""
CLIENT = '\n## Start a workflow, signal it and wait for its result\n'


@pytest.mark.parametrize('language', ['Python', 'TypeScript', 'Go', 'Java', 'C'])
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

    reader.follow(read('starting'))
    if language != 'Python':  # tests/process/tools/test_guides.py follows those tabs
        reader.follow(read('signals'))
        reader.follow(read('errors'))
    if language != 'C':
        client = read(language.lower()).split(CLIENT)[1].partition('\n## ')[0]
        assert '```text\npaid 19\n' in client
        reader.follow(client)
