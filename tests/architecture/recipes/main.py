"""Report the omitted steps of the recipes in docs/internals/contributing.md. It needs no build.

Each check also runs on an unfinished change, and must report each of its missing steps.
"""
import sys
from collections.abc import Iterator

import engine  # noqa: F401
import interfaces  # noqa: F401
from census import RECIPES, Edit, Tree, recipe

PAGE = "docs/internals/contributing.md"
UNCHECKED_MAX = 12  # lower it when a step gets a check, and never raise it


@recipe(Edit(PAGE, r"\Z", "Remember this†."), reports=("write a check",))
def unchecked_steps(tree: Tree) -> Iterator[str]:
    count = tree.text(PAGE).count("†") - 1  # one explains the mark
    if count > UNCHECKED_MAX:
        yield f"{PAGE} has {count} unchecked steps; the limit is {UNCHECKED_MAX}; write a check"


def errors() -> Iterator[str]:
    for each in RECIPES:
        omitted = list(each.check(Tree()))
        yield from omitted

        added = "\n".join(error for error in each.check(each.unfinished) if error not in omitted)
        for step in each.steps:
            if step not in added:
                yield f"the check {each.check.__name__} no longer reports '{step}'"


if __name__ == "__main__":
    sys.exit("\n".join(errors()) or 0)
