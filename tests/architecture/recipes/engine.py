"""The recipes for the language, history events and rows."""
import re
from collections.abc import Iterator

from census import Edit, Tree, missing, recipe

REFERENCE = "docs/reference/**/*.md"

BUILTINS = "workflow/expression/builtins/builtins.def"
JQ_BUILTINS = "tests/architecture/recipes/jq_builtins.txt"


@recipe(Edit(BUILTINS, r"\Z", 'NATIVE("novel", 0, novel)'), reports=("cases.txt", "reference"))
def builtins(tree: Tree) -> Iterator[str]:
    names = tree.find(r'^[A-Z]+\("(\w+)"', BUILTINS)
    cases = "tests/workflow/expression/cases.txt"
    yield from missing(names, tree.text(cases), f"add a case to {cases}")

    of_jq = set(tree.text(JQ_BUILTINS).partition("\n")[2].split())
    yield from missing([name for name in names if name not in of_jq], tree.text(REFERENCE),
                       "describe the builtin in the reference, because jq does not have it")


KINDS = "workflow/tasks/kinds.def"
CALLS = "workflow/tasks/call.c"
SCHEMA = "workflow/definition/definition.schema.yaml"

# Every node that can join a cluster runs these.
RELEASED_KINDS = """
    attributes batch call code code_signal commit compensate do emit extension for fork function
    listen people raise receive reply run set sleep subflow subscription switch try unawaited wait
    workflow""".split()


@recipe(Edit(KINDS, r"\Z", "TASK(novel)"),
        Edit("workflow/tasks/set.c", r"\Z", "const struct task_kind task_novel = {};"),
        Edit(CALLS, r"\Z", 'bytes_equal(name, BYTES_LITERAL("pawl.novel"))'),
        Edit(SCHEMA, r"\bcomposite,", "composite, novel,"),
        reports=("`level`", "extension.c", "novel: add an example", "novel: add a transcript",
                 "novel: generate", "pawl.novel: add an example", "pawl.novel: test"))
def task_kinds(tree: Tree) -> Iterator[str]:
    for path, text in tree.files("workflow/tasks/**/*.c").items():
        for name in re.findall(r"struct task_kind task_(\w+) =", text):
            if name not in RELEASED_KINDS and not re.search(r"definition->level = LEVEL_", text):
                yield f"{name}: raise the definition's `level` in {path}"

    [extended] = tree.find(r"\[([^]]*\bcomposite,[^]]*)]", SCHEMA)
    yield from missing(re.findall(r"\w+", extended), tree.text("workflow/tasks/extension.c"),
                       "add the kind to the table in workflow/tasks/extension.c", '{"{}",')

    # No definition names these two.
    keys = [key for key in tree.find(r"^TASK\((\w+)\)", KINDS)
            if key not in ("workflow", "extension")]
    calls = tree.find(r'bytes_equal\(name, BYTES_LITERAL\("(pawl\.\w+)"', CALLS)
    author = "tests/workflow/support/author.c"
    yield from missing(keys, tree.text(REFERENCE), "add an example to the reference", r"\b{}:")
    yield from missing(keys, tree.text("tests/transcripts/workflow/*.txt"),
                       "add a transcript to tests/transcripts/workflow", r"\b{}:")
    yield from missing(keys, tree.text(author), f"generate the kind in {author}", r"\b{}:")
    yield from missing(calls, tree.text(REFERENCE), "add an example to the reference")
    yield from missing(calls, tree.text("tests/workflow/**/*.[ch]"), "test it in tests/workflow")


EVENT_FIELDS = "workflow/rows/event_fields.def"
EVENTS_API = "programs/gateway/api/events.yaml"
REPLAY = "workflow/run/control/replay.c"
REPORT = "workflow/run/attempts/report.c"


@recipe(Edit(EVENT_FIELDS, r"\Z", 'EVENT_FIELD(novel, 99, TEXT, SHOWN, 17, "novel", READ)'),
        reports=("HistoryEvent", "restore"))
def event_fields(tree: Tree) -> Iterator[str]:
    names = tree.find(r'^EVENT_FIELD\([^"]*"([\w,]+)"', EVENT_FIELDS)
    [schema] = tree.find(r"^    HistoryEvent:\n((?:      .*\n)+)", EVENTS_API)
    yield from missing(",".join(names).split(","), schema,
                       f"describe the field under HistoryEvent in {EVENTS_API}",
                       r"\n {8}{}:|x-from: {}\b|x-dropped: .*\b{}\b")

    members = tree.find(r"^EVENT_FIELD\((\w+),[^()]*READ\)", EVENT_FIELDS)
    readers = tree.text(REPLAY) + " ".join(
        tree.find(r"reliving->(event->\w+)", "workflow/**/*.c"))
    yield from missing(members, readers, f"restore the field in {REPLAY}",
                       r"\bevent(->|\[1]\.){}\b")


@recipe(Edit(REPORT, r"\Z", '(struct journal_event){.task = step->pointer, '
                            '.detail = BYTES_LITERAL("novel")};'),
        reports=("details.h", "original_task"))
def recorded_events(tree: Tree) -> Iterator[str]:
    for path, text in tree.files("workflow/**/*.c").items():
        for event in re.findall(r"struct journal_event(?:\)| \w+ =)\s*{(.*?)};", text, re.DOTALL):
            for detail in re.findall(r'\.detail = \w+\("(.*?)"', event):
                yield f"{path}: declare the detail '{detail}' in proto/reasons/details.h"
            is_of_step = re.search(r"\.task = [\w.>-]*(step|awaited)(->|\.)pointer", event)
            if is_of_step and ".original_task" not in event:
                yield f"{path}: copy original_task from the step's row to its history event"


TABLES = "proto/messages/rows.h"

# workflow/check.c checks the rows of one run, and has no invariant for these.
TABLES_WITHOUT_INVARIANTS = """
    AUDIT BATCH BATCH_OPEN CHUNK CREDENTIAL EVENT_ID EXPIRY LANE LATEST LIMIT MEMBER QUOTA REQUEST
    RETENTION SCHEDULE WORKFLOW""".split()


@recipe(Edit(TABLES, r"^    TABLE_META = 0,", r"\g<0>\n    TABLE_NOVEL = 200,"),
        reports=("TABLE_COUNT", "invariants", "lifetime", "film_show.c"))
def tables(tree: Tree) -> Iterator[str]:
    names = tree.find(r"^    TABLE_(\w+) = \d", TABLES)
    count = max(map(int, tree.find(r"^    TABLE_\w+ = (\d+)", TABLES))) + 1
    if tree.find(r"TABLE_COUNT = (\d+)", TABLES) != [str(count)]:
        yield f"set TABLE_COUNT to {count} in {TABLES}"

    film = "tests/workflow/support/film_show.c"
    yield from missing(names, tree.text("workflow/check*.c"),
                       "add the table's invariants to workflow/check.c", r"\bTABLE_{}\b",
                       TABLES_WITHOUT_INVARIANTS)
    yield from missing(names, tree.text("workflow/rows/README.md"),
                       "describe the table's lifetime in workflow/rows/README.md")
    yield from missing(names, tree.text(film), f"name the table in {film}", r"\[TABLE_{}] =")
