"""The recipes for requests, options, connectors, SDKs, programs and releases."""
import re
from collections.abc import Iterator

from census import Edit, Tree, missing, recipe

REQUESTS = "proto/messages/requests.h"
ALLOWED = "workflow/privacy/allowed.c"
READ_LOG = "node/replica/disclosure/read_log.c"
ANSWER_SCHEMAS = "client/names/answer_schema.c"

# Their answers have the same names on the wire, or are a user's data.
SAME_NAMES = """
    BACKUP CALLBACK CHUNK_GET CHUNK_PUT DEFINITION_LIST DEFINITION_SHOW EVALUATE FINISH FOLLOW FORMS
    LEAVE LOGIN_RECORD LOG_OUT OPEN_TASK OPEN_TASKS ORPHANS POLL PROGRESS RECEIPT REPLY REPORT
    REPORTS REQUESTER_ACT RESTORE RESULT SAVE SERVE_RECORD STATE STEP_CHUNK_GET SUBMISSIONS SUBMIT
    TASK TASKS TASK_SEARCH TURNS UNBLOCK UNDEPLOY WITHDRAW""".split()
# libpawl's public functions do not send these, and pawl's programs convert their answers.
INTERNAL = ["CREDENTIAL_EXTEND", "RETENTION_SUSPEND"]
# Gaps of the simulator, which a new read should not widen.
NOT_SIMULATED = """
    AUDIT AWAIT CREDENTIAL_LIST EVALUATE FOLLOW FORMS LIMIT_LIST REPLY RETENTION SCHEDULE_LIST
    STEP_CHUNK_GET SUBMISSIONS TASK_SEARCH WHOAMI""".split()
# They have no payloads, or serve a backup or a worker's own step.
NOT_LOGGED = "AUDIT BACKUP CREDENTIAL_LIST FORMS QUOTAS STEP_CHUNK_GET WHOAMI".split()


@recipe(Edit(REQUESTS, r"\Z", "X(READ, NOVEL, 255, &schema_novel, NONE, READ)"),
        reports=("client_schemas.c", "answer_schema.c", "tests/sim", "allowed.c", "read_log.c",
                 "wf_query_scope"))
def requests(tree: Tree) -> Iterator[str]:
    lists = tree.find(r"const \w+_schemas\[] = {([^}]*)}", "proto/messages/*.c")
    yield from missing(tree.find(r"&(schema_\w+)", REQUESTS), " ".join(lists),
                       "list the schema in proto/messages/client_schemas.c")

    # The answer to a repair depends on its operation.
    names = tree.find(r"\bX\([A-Z_]+, (\w+), \d+,(?! &schema_control,)", REQUESTS)
    yield from missing(names, tree.text(ANSWER_SCHEMAS),
                       f"name the schema of its answer in {ANSWER_SCHEMAS}", r"\bREQUEST_{}\b",
                       SAME_NAMES + INTERNAL)

    reads = tree.find(r"\bX\(READ, (\w+),", REQUESTS)
    yield from missing(reads, tree.text("tests/sim/**/*.c"), "send the read in tests/sim",
                       r"\bREQUEST_{}\b", NOT_SIMULATED)

    bodies = tree.find(r"\bX\(READ, \w+, \d+, &(\w+),", REQUESTS)
    [scope] = tree.find(r"^.* wf_query_scope\(.*\n((?:[^}].*\n|\n)*)", "workflow/query/query.c")
    yield from missing(bodies, scope, "read its namespace in wf_query_scope",
                       exempt=["schema_backup"])  # a backup has all namespaces

    public = tree.find(r"\[REQUEST_(\w+)] = &allowed_everything", ALLOWED)
    yield from missing([name for name in reads if name not in public], tree.text(READ_LOG),
                       f"log the read in {READ_LOG}, or allow all of its answer in {ALLOWED}",
                       r"\[REQUEST_{}]", NOT_LOGGED)


OPTIONS = "proto/messages/repair_options.def"
REPLAY = "workflow/run/control/replay.c"

# The fragments of these operations have them, or the gateway sets them.
NOT_IN_CONTROL = [
    "archived", "checksArchive", "listChildren", "onlyThese", "startedRun", "unchangedSince",
]
NOT_IN_BATCHES = ["cause", "checksArchive", "listChildren"]
NOT_REPLAYED = [
    # They only decide whether a request is accepted, and a replay skips those checks.
    "continues_overdue", "is_dry_run", "repeats", "seen", "started_run", "visit",
    # The history has what came of them.
    "accepts_always", "by", "key", "outputs", "selects_notes", "settles_all", "uses_late_report",
    # They belong to a deletion or a fork.
    "checks_archive", "is_archived", "leaves_children", "lists_children", "new_id",
]


@recipe(Edit(OPTIONS, r"^#undef REPAIR_FLAG",
             'REPAIR_FLAG(NOVEL, "novel", is_novel, 99, "",\n'
             '    .name = "novel", .operations = ANY, .batches = ANY)\n' r"\g<0>"),
        reports=("commands.def", "control.yaml", "batches.yaml", "replay.c"))
def repair_options(tree: Tree) -> Iterator[str]:
    flags = tree.find(r'(?:^REPAIR_FLAG\(\w+, |\.flag = )"([\w-]+)"', OPTIONS)
    commands = "programs/cli/workflow/commands.def"
    yield from missing([flag.upper().replace("-", "_") for flag in flags], tree.text(commands),
                       f"describe the flag in {commands}", r"\bOPT(_AS)?\({},")

    for scope, fragment, internal in (("operations", "control", NOT_IN_CONTROL),
                                      ("batches", "batches", NOT_IN_BATCHES)):
        names = tree.find(rf'\.name = "(\w+)",(?:.|\n )*\.{scope} =', OPTIONS)
        path = f"programs/gateway/api/{fragment}.yaml"
        yield from missing(names, tree.text(path), f"describe the option in {path}",
                           r"\b{}:|\bname: {}\b", internal)

    members = tree.find(r'^REPAIR_(?:OPTION\(|FLAG\(\w+, "[\w-]+", )(\w+),', OPTIONS)
    [replay] = tree.find(r"^static .* control_again\(.*\n((?:[^}].*\n|\n)*)", REPLAY)
    yield from missing(members, replay, f"record the option, and restore it in {REPLAY}",
                       r"\.{} =", NOT_REPLAYED)


CONNECT = "programs/connect/connect.c"


@recipe(Edit(CONNECT, r'^    {"http",', r'    {"novel", novel_run},\n\g<0>'),
        reports=("tests/process", "reference"))
def connectors(tree: Tree) -> Iterator[str]:
    types = tree.find(r'^    {"([\w.]+)", \w+_run}', CONNECT)
    use = r"""\bcall['"]?: ['"]?{}\b|\brun['"]?:\s+{?['"]?{}\b"""
    yield from missing(types, tree.text("tests/process/**/*.py"),
                       "call the connector in tests/process", use)
    yield from missing(types, tree.text("docs/reference/**/*.md"),
                       "describe the connector in the reference")


PYTHON_CLIENT = "sdk/python/src/pawl/_async_client.py"
CLIENTS = {
    "TypeScript": ("sdk/typescript/src/client.ts",
                   r"^  (?!constructor)(?:async )?\*?([a-z]\w*)[(<]"),
    "Python": (PYTHON_CLIENT, r"^    (?:async )?def ([a-z]\w*)"),
    "Go": ("sdk/go/*.go", r"^func \(c \*Client\) ([A-Z]\w*)"),
    "Java": ("sdk/java/core/src/main/**/Client.java", r"^  public [^=(]* ([a-z]\w*)\("),
}
# An application sends these operations with `request`, or names the namespace in its options.
LACKS = {"TypeScript": ["count", "incidents", "namespace"],
         "Go": ["count", "incidents", "namespace", "schedule", "schedules"]}


def methods_of(tree: Tree, language: str) -> set[str]:
    path, regex = CLIENTS[language]
    text = tree.text(path)
    if language == "Python":  # the file has other classes too
        text = text.partition("\nclass AsyncClient")[2].partition("\nclass ")[0]
    return {name.replace("_", "").lower() for name in re.findall(regex, text, re.MULTILINE)}


@recipe(Edit(PYTHON_CLIENT, r"^    async def deploy\b", r"    def novel(self): ...\n\g<0>"),
        reports=("TypeScript", "Go", "Java"))
def client_methods(tree: Tree) -> Iterator[str]:
    methods = {language: methods_of(tree, language) for language in CLIENTS}
    for language, own in methods.items():
        yield from missing(sorted(set().union(*methods.values())), " ".join(own),
                           f"add the method to the client for {language}",
                           exempt=LACKS.get(language, ()))


@recipe(Edit("programs/traces/CMakeLists.txt", r"\Z",
             "pawl_program(novel NAME pawl-novel ROOM novel COMPONENT novel)"),
        reports=("health.c", "package.cmake", "Containerfile", "alerts.yaml", "tests/process",
                 "guide", "separate-parts.md"))
def programs(tree: Tree) -> Iterator[str]:
    lists = "programs/*/CMakeLists.txt"
    names = tree.find(r"^pawl_program\(\w+ NAME pawl-(\w+)", lists)
    health, alerts = "programs/common/exec/health.c", "packaging/prometheus/alerts.yaml"
    parts = "docs/reference/separate-parts.md"
    yield from missing(names, tree.text(health), f"add its address to {health}", '{"{}",')
    yield from missing(names, tree.text(alerts), f"add alerts to {alerts}", r"\bpawl_{}_",
                       exempt=["stats"])  # the alerts for all readers of the feed cover it
    yield from missing(names, tree.text("tests/process/**/*.py"), "start it in tests/process",
                       """['"]{}['"]""")
    yield from missing(names, tree.text("docs/guides/*.md", "docs/operating/*.md"),
                       "show the program in a guide")
    yield from missing(names, tree.text(parts), f"list the program in {parts}")

    components = tree.find(r"^pawl_program\(.* COMPONENT (\w+)", lists)
    for path, start in (("cmake/package.cmake", "CPACK_COMPONENTS_ALL"),
                        ("Containerfile", "for component in")):
        yield from missing(components, " ".join(tree.find(f"{start} (.*)", path)),
                           f"package the component in {path}")


RELEASES = "tests/compat/releases.py"
LEVELS = "proto/messages/peer_messages.h"
VERSION = "client/pawl_client.h"


@recipe(Edit(VERSION, r"(?<=define PAWL_VERSION_MINOR )\d+", "99"),
        Edit(LEVELS, r'(?<=define OLDEST_RELEASE ")', "1"),
        Edit(LEVELS, r"(?<= RELEASE_LEVEL = )\d+", "99, LEVEL_OLD = 1"),
        reports=("releases.py", "OLDEST_RELEASE", "raise OLDEST_LEVEL", "delete the gate"))
def releases(tree: Tree) -> Iterator[str]:
    last = tree.find(r"^    Release\('([\d.]+)'", RELEASES)[-1]
    major, minor, _ = map(int, last.split("."))
    version = tuple(int(tree.find(rf"define PAWL_VERSION_{part} +(\d+)", VERSION)[0])
                    for part in ("MAJOR", "MINOR"))
    if version not in ((major, minor), (major, minor + 1), (major + 1, 0)):
        yield f"the version in {VERSION} does not follow {last}; add the release to {RELEASES}"
    if tree.find(r'define OLDEST_RELEASE "(.*?)"', LEVELS) != [last]:
        yield f"set OLDEST_RELEASE to {last} in {LEVELS}, and OLDEST_LEVEL to its cluster version"

    levels = {name: int(level)
              for name, level in re.findall(r"(\w*LEVEL\w*) = (\d+)", tree.text(LEVELS))}
    oldest = levels.pop("OLDEST_LEVEL")
    if levels.pop("RELEASE_LEVEL") > oldest + 1:
        yield f"raise OLDEST_LEVEL in {LEVELS}; a release adds at most one cluster version"
    yield from (f"{name}: delete the gate, because every cluster has reached it"
                for name, level in levels.items() if level <= oldest)
