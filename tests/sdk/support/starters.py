"""Creates projects of `pawl init` that build without the network."""
import os
import pathlib
import re
import shutil

import yaml

from cluster import ROOT

# Only the project's copy has the SDK; other artifacts are those that scripts/build-java downloaded.
MAVEN_SETTINGS = '''<settings><localRepository>{}</localRepository><mirrors><mirror>
<id>cache</id><mirrorOf>*,!pawl-sdk</mirrorOf><url>file://{}/.m2/repository</url>
</mirror></mirrors></settings>'''


def provide_npm_tools(project: pathlib.Path) -> None:
    """Copies the SDK's tools, so that `npm install` needs nothing from the user's cache of npm.

    npm still removes a package that the project does not declare, and fails on another version.
    """
    source, target = pathlib.Path(ROOT, 'sdk/typescript/node_modules'), project / 'node_modules'
    shutil.copytree(source / '@typescript/native', target / 'typescript')
    [compiler] = source.glob('@typescript/typescript-*')  # the one for this platform
    for package in (compiler.relative_to(source), '@types/node', 'undici-types'):
        shutil.copytree(source / package, target / package)

    (target / '.bin').mkdir()
    (target / '.bin/tsc').symlink_to('../typescript/bin/tsc')


def worker_command(project):
    return yaml.safe_load((project / 'pawl.yaml').read_text())['dev']['workers']['app']


def create_project(test, words):
    """Returns the folder, and the blocks of commands in its README."""
    project = pathlib.Path(test.path('My Orders'))
    test.pawl_ok('init', project, '--lang', *words.split())
    if (project / 'package.json').exists():
        provide_npm_tools(project)
        test.environment['npm_config_cache'] = test.path('npm')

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
