"""Check that only the state model uses the stored state of tokens and steps.

Usage: state_model.py SOURCE_DIR
"""
import pathlib
import re
import sys

MODULES = ("workflow", "node", "programs")
MODEL = {
    "workflow/rows/state.h",
    "workflow/rows/state.c",
    "workflow/rows/derived/branch_state.h",
    "workflow/rows/derived/branch_state.c",
    "workflow/rows/derived/step_state.h",
    "workflow/run/state/transition.c",
    "workflow/check.c",
}

NOT_CODE = re.compile(r"""/\*.*?\*/|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])'""", re.DOTALL)
ROW = r"struct (?:token|step)_row"
MEMBER = r"(?:\.|->)"

# Each must be reported, so that a pattern that matches nothing cannot pass.
VIOLATIONS = (
    "wait(TOKEN_JOINED);",
    "kind = HALT_MOVE;",
    "if (token->row.halt.frozen)",
    "token->row.state = 0;",
    "f(tokens[i].awaited.state);",
    "const struct step_row *last; f(last->state);",
    "struct token_row *places; f(places[i + 1].state);",
    "struct step_row fresh = {.task = 1, .state = 2};",
    "find()->state == STEP_OUT",
    "step->is_shelved = true;",
)


def constants(header, enum):
    """Return a pattern for the constants of an enum."""
    body = re.search(rf"enum {enum} {{(.*?)}};", header, re.DOTALL)[1]
    return r"\b(?:" + "|".join(re.findall(r"(\w+) = \d", body)) + r")\b"


def raw_lines(source, stored, step_states):
    """Return the numbers of the lines that use a stored constant or field."""
    if not re.search(r"TOKEN_|HALT_|[.>](?:state|halt|is_shelved)\b", source):
        return []
    code = NOT_CODE.sub(lambda match: "\n" * match[0].count("\n"), source)

    # Many structs have a `state`, so the owner's name decides.
    owners = {"row", "awaited", "over", *re.findall(ROW + r" \**(\w+)", code)}
    patterns = (
        stored,
        MEMBER + r"(?:halt|is_shelved)\b",
        rf"\b(?:{'|'.join(sorted(owners))})(?:\[[^]]*\])?{MEMBER}state\b",
        rf"{MEMBER}state\s*[!=]?=\s*{step_states}",
        ROW + r"(?:\)| \w+ =)\s*{[^;]*\.state\b",
    )
    return [code.count("\n", 0, use.start()) + 1 for use in re.finditer("|".join(patterns), code)]


def main():
    root = pathlib.Path(sys.argv[1])
    header = (root / "workflow/rows/state.h").read_text()
    stored = constants(header, "token_state") + "|" + constants(header, "halt_kind")
    step_states = constants(header, "step_state")
    for example in VIOLATIONS:
        assert raw_lines(example, stored, step_states), example

    uses = []
    for path in sorted(path for module in MODULES for path in (root / module).rglob("*.[ch]")):
        name, source = str(path.relative_to(root)), path.read_text()
        if name not in MODEL and (name.startswith("workflow/") or '"workflow/' in source):
            uses += [f"{name}:{line}" for line in raw_lines(source, stored, step_states)]

    for use in uses:
        print(f"{use}: uses the stored state of a token or step; see workflow/run/README.md")
    return 1 if uses else 0


if __name__ == "__main__":
    sys.exit(main())
