"""The files that the checks read, and the forms that most checks have."""
import functools
import re
from collections.abc import Callable, Collection, Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
GENERATED_PAGES = {"cli.md", "http-api.md", "library.md"}  # they name everything


@functools.cache
def paths_of(pattern: str) -> list[str]:
    paths = [path for path in sorted(ROOT.glob(pattern)) if path.name not in GENERATED_PAGES]
    assert paths, f"no file matches {pattern}"
    return [path.relative_to(ROOT).as_posix() for path in paths]


@functools.cache
def stored(path: str) -> str:
    return (ROOT / path).read_text()


@dataclass(frozen=True)
class Edit:
    """Replaces the first match of `old` in a file, in memory."""

    path: str
    old: str
    new: str


@dataclass(frozen=True)
class Tree:
    """The repository, with some edits. Files are named by glob patterns."""

    edits: tuple[Edit, ...] = ()

    def file(self, path: str) -> str:
        text = stored(path)
        for edit in self.edits:
            if edit.path == path:
                text, count = re.subn(edit.old, edit.new, text, count=1, flags=re.MULTILINE)
                assert count == 1, f"{path} no longer has '{edit.old}'"
        return text

    def files(self, *patterns: str) -> dict[str, str]:
        return {path: self.file(path) for pattern in patterns for path in paths_of(pattern)}

    def text(self, *patterns: str) -> str:
        return "\n".join(self.files(*patterns).values())

    def find(self, regex: str, *patterns: str) -> list[str]:
        """Return the first group of each match. There must be one."""
        found = [match[1] for match in re.finditer(regex, self.text(*patterns), re.MULTILINE)]
        assert found, f"'{regex}' matches nothing in {', '.join(patterns)}"
        return list(dict.fromkeys(found))


def missing(names: Iterable[str], text: str, step: str, form: str = r"\b{}\b",
            exempt: Collection[str] = ()) -> Iterator[str]:
    """Report each name that the text lacks in that form, and each exemption that is not needed."""
    absent = [name for name in names
              if name not in text or not re.search(form.replace("{}", re.escape(name)), text)]
    yield from (f"{name}: {step}" for name in absent if name not in exempt)
    yield from (f"{name} needs no exemption from: {step}" for name in exempt if name not in absent)


type Check = Callable[[Tree], Iterator[str]]


@dataclass(frozen=True)
class Recipe:
    """A check, and an unfinished change for which it must report each of these steps."""

    check: Check
    unfinished: Tree
    steps: tuple[str, ...]


RECIPES: list[Recipe] = []


def recipe(*unfinished: Edit, reports: tuple[str, ...]) -> Callable[[Check], Check]:
    def register(check: Check) -> Check:
        RECIPES.append(Recipe(check, Tree(unfinished), reports))
        return check
    return register
