"""Creates projects of `pawl init` that build without the network."""
import os
import pathlib
import re

from cluster import ROOT

# Only the project's copy has the SDK; other artifacts are those that scripts/build-java downloaded.
MAVEN_SETTINGS = '''<settings><localRepository>{}</localRepository><mirrors><mirror>
<id>cache</id><mirrorOf>*,!pawl-sdk</mirrorOf><url>file://{}/.m2/repository</url>
</mirror></mirrors></settings>'''


def create_project(test, words):
    """Returns the folder, and the blocks of commands in its README."""
    project = pathlib.Path(test.path('My Orders'))
    test.pawl_ok('init', project, '--lang', *words.split())
    settings = test.write('settings.xml',
                          MAVEN_SETTINGS.format(test.path('m2'), os.environ['HOME']))
    (project / '.mvn').mkdir()
    (project / '.mvn/maven.config').write_text(f'--settings={settings}\n--batch-mode\n')
    test.environment.update(
        HOME=os.environ['HOME'], TMPDIR=test.directory, npm_config_offline='1', GOPROXY='off',
        GOFLAGS='-buildvcs=false -trimpath -v', PIP_NO_INDEX='1', PIP_COMPILE='0',
        PIP_FIND_LINKS=f'{ROOT}/build/tools/wheels', JAVA_TOOL_OPTIONS='-XX:TieredStopAtLevel=1',
        PATH=f'{os.path.dirname(test.pawl_path)}:{os.environ["PATH"]}')
    return project, re.findall(r'```sh\n(.*?)\n```', (project / 'README.md').read_text(), re.S)
