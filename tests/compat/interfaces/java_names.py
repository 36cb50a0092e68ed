"""Prints the public interface of a built Java SDK, in the format of names.py."""

import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

TYPE = re.compile(r'^public ([a-z ]*?)(class|interface) ([\w.$]+)(.*) \{\n((?:  .*\n)*)\}', re.M)
# These restrict a caller or a subclass, so a release may drop them but not add them.
DEMANDS = {'abstract', 'final', 'protected'}
IGNORED = {'public', 'default', 'synchronized', 'volatile'}


def member_facts(owner: str, line: str) -> Iterator[str]:
    before, member, after = re.fullmatch(r'(.*?) ([\w.$]+(?:\(.*\))?)((?: throws | = ).*|);',
                                         line).groups()
    name, words = f'{owner}.{member}'.replace(', ', ','), before.split()
    yield f'has {name}'
    yield f'has {name}: {" ".join(word for word in words if word not in DEMANDS | IGNORED)}{after}'
    yield from (f'needs {name}: {word}' for word in words if word in DEMANDS)
    if 'abstract' in words:
        yield f'needs {owner}: an implementation of {member}'


def facts(listing: str) -> Iterator[str]:
    for modifiers, kind, name, rest, members in TYPE.findall(listing):
        yield f'has {name}'
        head, _, interfaces = rest.partition(' implements ')
        yield f'has {name}: {kind}{head}'
        yield from (f'has {name}: implements {it.strip()}' for it in interfaces.split(',') if it)
        yield from (f'needs {name}: {word}' for word in modifiers.split())
        for line in members.splitlines():
            yield from member_facts(name, line)


def with_annotation_defaults(listing: str, classes: list[Path]) -> str:
    """javap lists every element of an annotation as abstract, also one that users can omit."""
    for path in classes:
        if b'AnnotationDefault' not in path.read_bytes():
            continue

        details = javap('-v', path)
        start = listing.index(f'.{path.stem} extends java.lang.annotation.Annotation')
        optional = r'^  (public abstract .*;)\n(?:    .*\n)*?    AnnotationDefault:'
        for element in re.findall(optional, details, re.M):
            listing = listing[:start] + listing[start:].replace(
                element, element.replace('abstract', 'default', 1), 1)
    return listing


def javap(*words: str | Path) -> str:
    return subprocess.check_output(['javap', '-J-XX:TieredStopAtLevel=1', *words], text=True)


def main() -> None:
    folder = Path(sys.argv[1])
    classes = [path for path in folder.glob('*/target/classes/**/*.class')
               if 'internal' not in path.relative_to(folder).parts]
    if not classes:
        sys.exit(f'{folder} is not built; run tests/compat/releases.py')
    listing = with_annotation_defaults(javap('-protected', '-constants', *classes), classes)
    print(*facts(re.sub(r'\b(example\.pawl|java\.lang)\.', '', listing)), sep='\n')


if __name__ == '__main__':
    main()
