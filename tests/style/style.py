#!/usr/bin/env python3
"""How the code and its documents read, as rules over the text of the tree. Nothing need be built.

  format     clang-format agrees with every C file
  columns    no line is wider than 100 characters
  functions  no function is longer than 70 lines
  users      every function that a header declares is used by another file
  names      a file that a comment or a document names is there
  basics     servers and tools read files, tell the time, listen and write metrics in one way
  kinds      the console knows every kind of task that the engine has

Each rule also reads a deliberately wrong fixture and must refuse just what is wrong in it.
Usage: style.py SOURCE_DIR
"""
import ast
import concurrent.futures
import io
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import tokenize

COLUMNS = 100
FUNCTION_LINES = 70

# A pattern of C: (what to use instead, the files that may match). Each list starts with the
# implementation. The other files are older than it; add none.
BASICS = {
    r"\b(clock_gettime|gettimeofday|timespec_get)\(|\btime\((NULL|0|&\w+)\)": (
        "runtime/clock.h", """
        runtime/clock.h node/host/say.c node/http/http.c node/offline/new_cluster.c
        node/storage/system.c programs/cli/admin/backup.c programs/cli/admin/top.c
        programs/cli/archive/archive_file.c programs/cli/workflow/incidents.c
        programs/cli/workflow/wait.c programs/common/exec/ending.c programs/common/shell/screen.c
        programs/connect/http/exchange.c"""),
    r"\b(fread|fscanf)\(|\bopen\([^;]*?O_RDONLY(?![^;]*O_DIRECTORY)": ("runtime/file.h", """
        runtime/file.c node/host/usage.c runtime/zones.c node/offline/offline.c node/settings.c
        node/store/lmdb/lmdb_file.c programs/cli/context.c programs/common/shell/text_file.c
        programs/connect/call/secrets.c programs/connect/fetch.c programs/cli/files/unpacking.c"""),
    r"(?<![\w.>\"])(bind|listen|connect|getaddrinfo)\(": ("runtime/tcp.h", """
        runtime/tcp.c node/host/address.c runtime/notify.c node/host/reach.c node/http/http.c
        programs/cli/dev_place.c"""),
    r"# (HELP|TYPE) ": ("runtime/prometheus.h", """
        runtime/prometheus.c node/replica/admin/metrics.c"""),
    r"\bMHD_start_daemon\(": ("programs/common/monitor/monitor.h", """
        programs/common/monitor/monitor.c programs/gateway/http/server.c node/http/http.c
        programs/hooks/server.c"""),
}

ENGINE_KINDS = "workflow/tasks/kinds.def"
# The console's files that list the kinds of task, and the pattern of an entry in each.
CONSOLE_KINDS = {
    "console/src/diagram/graph.ts": r"const KINDS = \[[^]]*'KIND'",
    "console/src/diagram/describe.ts": r"case 'KIND':",
    "console/src/diagram/KindIcon.tsx": r"^  KIND: '",
    "console/src/diagram/diagram.css": r"\[data-kind='KIND'\]",
    "console/src/designer/templates.ts": r"template\(\s*'[^']*',\s*'KIND'",
    "console/src/designer/inspector/kinds.tsx": r"const KIND_FORMS\b(?:.*\n(?!};))*?  KIND: ",
}

# What client programs are given: their functions need no user here.
PUBLIC_HEADERS = ("client/pawl_admin.h", "client/pawl_client.h")
FORMATTER = "clang-format-22"

C_KINDS = (".c", ".h", ".def")
HASH_KINDS = (".py", ".awk", ".cmake", ".sh")  # and scripts, which have no suffix

# Comments and literals of C, whichever begins first.
C_COMMENT = re.compile(r"/\*.*?\*/|//[^\n]*", re.S)
C_NO_CODE = re.compile(C_COMMENT.pattern + r"|\"(?:\\.|[^\"\\\n])*\"|'(?:\\.|[^'\\\n])*'", re.S)


def tree_read(root):
    """path -> text, of all that people write; build trees and hidden folders are left out"""
    tree = {}
    for folder, folders, files in os.walk(root):
        folders[:] = [name for name in folders if name[0] != "."
                      and name not in ("build", "dist", "node_modules", "target", "__pycache__")]
        for name in files:
            path = pathlib.Path(folder, name)
            if path.parent.parent.name == "corpus":
                tree[path.relative_to(root).as_posix()] = ""
                continue
            try:
                tree[path.relative_to(root).as_posix()] = path.read_text(encoding="utf-8")
            except UnicodeDecodeError:
                tree[path.relative_to(root).as_posix()] = ""  # data: only its name counts
    return tree


def is_script(path, text):
    return path.endswith(HASH_KINDS) or path.endswith("CMakeLists.txt") or text.startswith("#!")


def line_of(text, at):
    return text.count("\n", 0, at) + 1


def blanked(pattern, text):
    """text with blanks for what matches: every line and column stays where it is"""
    return pattern.sub(lambda match: re.sub(r"[^\n]", " ", match[0]), text)


def judge_format(root, tree):
    paths = [path for path in tree if path.endswith((".c", ".h"))]
    style = "--style=file:" + str(pathlib.Path(__file__).resolve().parents[2] / ".clang-format")

    def run(some):
        try:
            result = subprocess.run([FORMATTER, style, "--dry-run", *some], cwd=root,
                                    capture_output=True, text=True)
        except FileNotFoundError:
            return [f"{FORMATTER} is not installed: scripts/install --tests"]
        lines = re.findall(r"^(\S+?):(\d+):\d+: warning", result.stderr, re.M)
        first = {path: line for path, line in reversed(lines)}
        return [f"{path}:{line}: the formatter disagrees: {FORMATTER} -i {path}"
                for path, line in first.items()]

    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        return sum(pool.map(run, [paths[at : at + 50] for at in range(0, len(paths), 50)]), [])


def can_break(path, line):
    """Rows of tables cannot be broken, nor a single word, an address say, nor what others have
    published."""
    if path.startswith("tests/vectors/"):
        return False
    if path.endswith(".md") and line.lstrip().startswith("|"):
        return False
    if path.endswith(".def") and re.match(r"[A-Z_]+\(.*\)$", line):
        return False
    words = re.sub(r"^\s*([-*>#/]+|\d+\.)?\s+|\s*\*/$", "", " " + line)
    return len(words.split()) > 1


def judge_columns(root, tree):
    errors = []
    for path, text in tree.items():
        if path.endswith((*C_KINDS, ".md", ".yaml", ".mjs")) or is_script(path, text):
            for number, line in enumerate(text.split("\n"), 1):
                if len(line) > COLUMNS and can_break(path, line):
                    errors.append(f"{path}:{number}: {len(line)} columns, {COLUMNS} at most")
    return errors


def functions_of(path, text):
    """(name, first line, last line) of each"""
    if path.endswith(".py"):
        for node in ast.walk(ast.parse(text)):
            if isinstance(node, ast.FunctionDef):
                yield node.name, node.lineno, node.end_lineno
        return
    if path.endswith(".c"):
        text = blanked(C_NO_CODE, text)
        begin = r"^[A-Za-z_][^\n;={}]*?\b(\w+)\([^;{}]*\)\s*\n\{$"
    elif text.startswith("#!"):
        begin = r"^(\w+)\(\) \{$"
    else:
        return
    for match in re.finditer(begin + r".*?^\}$", text, re.M | re.S):
        yield match[1], line_of(text, match.start()), line_of(text, match.end())


def judge_functions(root, tree):
    return [
        f"{path}:{first}: {name} has {last - first + 1} lines, {FUNCTION_LINES} at most"
        for path, text in tree.items()
        for name, first, last in functions_of(path, text)
        if last - first + 1 > FUNCTION_LINES
    ]


def declared(text):
    """name -> (line, whether it says that it is for tests or checkers) of a header's functions

    The header's first comment says it for all; one above a declaration for those that follow
    without a blank line or another comment between them; one behind a declaration for it alone.
    """
    code = blanked(C_NO_CODE, text)
    above = [C_COMMENT.match(text)] + list(re.finditer(r"^/\*.*?\*/$|\n(?=\n)", text, re.M | re.S))
    found = {}
    for match in re.finditer(r"^(?!.*\bstatic\b|typedef\b)[A-Za-z_][^\n;={}]*?\b(\w+)\(", code,
                             re.M):
        begin, end = match.start(), text.find("\n", code.find(";", match.end()))
        last = [comment[0] for comment in above if comment is not None and comment.end() <= begin]
        words = " ".join([*last[:1], *last[-1:], text[begin:end]])
        for_tests = re.search(r"\bfor\s+(\*\s+)?(tests|checkers)\b", words, re.I)
        found[match[1]] = line_of(text, begin), for_tests is not None
    return found


def judge_users(root, tree):
    declarations, defined_in, used_in = {}, {}, {}
    for path, text in tree.items():
        if not path.endswith(C_KINDS):
            continue
        code = blanked(C_NO_CODE, text)
        if path.endswith(".h"):
            if path not in PUBLIC_HEADERS:
                declarations.update({name: (path, *rest) for name, rest in declared(text).items()})
            code = "\n".join(re.findall(r"^[ #].*", code, re.M))
        for name, _, _ in functions_of(path, text):
            defined_in.setdefault(name, set()).add(path)
        for word in set(re.findall(r"[A-Za-z_]\w*", code)):
            used_in.setdefault(word, set()).add(path)
    errors = []
    for name, (header, line, for_tests) in declarations.items():
        if name not in defined_in:
            continue
        users = used_in.get(name, set()) - defined_in[name]
        if not users:
            errors.append(
                f"{header}:{line}: no other file uses {name}: make it static, or remove it")
        elif not for_tests and not header.startswith("tests/") and all(user.startswith("tests/")
                                                                       for user in users):
            errors.append(f'{header}:{line}: only tests use {name}: remove it, or let its comment '
                          'say "for tests"')
    return errors


def prose_of(path, text):
    """what is written for people, every line where it was"""
    if path.endswith(C_KINDS):
        kept = C_NO_CODE.sub(lambda match: match[0] if match[0][0] == "/" else " " * len(match[0]),
                             text)
        ends = [0] + [at for match in C_COMMENT.finditer(kept) for at in match.span()] + [len(kept)]
        parts = [kept[begin:end] for begin, end in zip(ends, ends[1:])]
        return "".join(part if at % 2 else re.sub(r"[^\n]", " ", part)
                       for at, part in enumerate(parts))
    if path.endswith(".md"):
        # a name without a folder in a block of code is the reader's own file
        own = re.compile(r"(?<![\w/.-])[\w-]+\.\w+")
        return re.sub(r"^```.*?^```", lambda block: blanked(own, block[0]), text, flags=re.M | re.S)
    if path.endswith(".py"):
        kept = [""] * (text.count("\n") + 2)
        for token in tokenize.generate_tokens(io.StringIO(text).readline):
            if token.type == tokenize.COMMENT or token.string.startswith('"""'):
                for number, line in enumerate(token.string.split("\n"), token.start[0] - 1):
                    kept[number] = line
        return "\n".join(kept)
    if is_script(path, text):
        return "\n".join(line[line.find("# ") :] if "# " in line else ""
                         for line in text.split("\n"))
    return ""


def judge_names(root, tree):
    """Foreign headers are written <so.h>, and a program is named by its source without the
    suffix."""
    there = set()
    for path in tree:
        parts = path.split("/")
        for begin in range(len(parts)):
            for end in range(begin + 1, len(parts) + 1):
                there.add("/".join(parts[begin:end]))
        there.add(path.rpartition(".")[0])
    rooms = "|".join(sorted({path.split("/")[0] for path in tree if "/" in path}))
    suffixes = "c|h|def|py|awk|cmake|md"
    name = re.compile(
        rf"(?<![\w./@:$<>{{}}*-])((?:[\w-]+/)*\w[\w.-]*\.(?:{suffixes})(?![\w/*])"
        rf"|(?:{rooms})/[\w./-]*\w(?![\w*<{{])|(?<=`)[\w-]+(?=/`))"
    )
    return [
        f"{path}:{line_of(prose, match.start())}: there is no {match[1]}"
        for path, text in tree.items()
        for prose in [prose_of(path, text)]
        for match in name.finditer(prose)
        if match[1] not in there
    ]


def judge_basics(root, tree):
    return [
        f"{path}:{line_of(text, match.start())}: use {header}"
        for path, text in tree.items()
        if path.startswith(("node/", "programs/", "runtime/")) and path.endswith(C_KINDS)
        for code in [blanked(C_COMMENT, text)]
        for pattern, (header, allowed) in BASICS.items()
        if path not in allowed.split()
        for match in re.finditer(pattern, code)
    ]


def judge_allocations(root: str, tree: dict[str, str]) -> list[str]:
    """The arena of a decision never returns NULL."""
    arena = r"\(\s*(?:\w+->)*decide->arena\b"
    check = (
        rf"!ARENA_RESERVE{arena}|([\w.>-]+) =\s+(?:ARENA_NEW|arena_\w+|key_\w+){arena}[^;]*;"
        r"(?:[^;{}]*;){0,3}?[^;{}]*(?<![\w.>])\1(?:\.data|->data)? [!=]= (?:NULL|nullptr)"
        r"[^;]*PAWL_E_NO_MEMORY"
    )
    return [
        f"{path}:{line_of(text, match.start())}: remove the check; this allocation cannot fail "
        "(proto/base/arena.h)"
        for path, text in tree.items()
        if path.startswith("workflow/") and "PAWL_E_NO_MEMORY" in text
        for match in re.finditer(check, blanked(C_COMMENT, text))
    ]


def judge_kinds(root, tree):
    """A definition cannot name the kinds `workflow` and `extension`."""
    kinds = set(re.findall(r"^TASK\((\w+)\)", tree[ENGINE_KINDS], re.M)) - {"workflow", "extension"}
    return [
        f"{path}:1: the kind of task `{kind}` of {ENGINE_KINDS} is missing"
        for path, entry in CONSOLE_KINDS.items()
        for kind in sorted(kinds)
        if not re.search(entry.replace("KIND'", kind + "'").replace("KIND:", kind + ":"),
                         tree.get(path, ""), re.M)
    ]


RULES = {
    "format": judge_format,
    "columns": judge_columns,
    "functions": judge_functions,
    "users": judge_users,
    "names": judge_names,
    "basics": judge_basics,
    "allocations": judge_allocations,
    "kinds": judge_kinds,
}

LONG_BODY = "{\n" + "    work();\n" * 70 + "}\n"

# rule: (a tree, the places in it that the rule must refuse, and no other)
FIXTURES = {
    "format": ({"a.c": "int a;\n", "b.c": "int a;\nint  b;\n"}, {"b.c:2"}),
    "columns": (
        {
            "a.c": "/* é" + " é" * 46 + " */\n/* " + "word " * 20 + "*/\n",
            "b.h": "/* see\n * https://example.org/" + "a" * 90 + " */\n",
        },
        {"a.c:2"},
    ),
    "functions": (
        {
            "a.c": "int short_one(void)\n{\n}\n\nint long_one(int a,\n    int b)\n" + LONG_BODY,
            "b.py": "def long_one():\n" + "    work()\n" * 70,
            "c": "#!/bin/sh\nlong_one() " + LONG_BODY,
        },
        {"a.c:5", "b.py:1", "c:2"},
    ),
    "users": (
        {
            "raft/a.h": "int dead(void);\nint tried(void);\n\n"
            "/* For tests. */\nint shown(void);\n\nint used(void);\n",
            "raft/a.c": "".join(
                f"int {name}(void)\n{{\n}}\n" for name in ("dead", "tried", "shown", "used")
            ),
            "raft/b.c": "/* dead() */\nint b = used();\n",
            "tests/c.c": "int c = tried() + shown();\n",
        },
        {"raft/a.h:1", "raft/a.h:2"},
    ),
    "names": (
        {
            "raft/a.c": "/* As in raft/a.c, a.c and\n * b.c; <lmdb.h> is foreign. */\n"
            'char *text = "c.c";\n',
            "raft/README.md": "See `raft/log/`\nand `raft/a.c`.\n",
            "run": "#!/bin/sh\n# wants raft/b\nraft/c\n",
        },
        {"raft/a.c:2", "raft/README.md:1", "run:2"},
    ),
    "basics": (
        {
            "programs/a.c": 'clock_gettime(c, &t);\nfread(b, 1, 2, f);\nopen(p, O_RDONLY);\n'
            'listen(fd, 1);\nputs("# HELP a");\nMHD_start_daemon(0);\ntime(NULL);\n'
            "open(p, O_RDONLY | O_DIRECTORY); /* time(NULL) */\ntcp_listen(a);\n",
            "runtime/tcp.c": "listen(fd, 1);\nfread(b, 1, 2, f);\n",
            "client/b.c": "clock_gettime(c, &t);\n",
        },
        {"runtime/tcp.c:2", *(f"programs/a.c:{line}" for line in range(1, 8))},
    ),
    "allocations": (
        {
            "workflow/a.c": "a = ARENA_NEW(decide->arena, int);\nint n;\n"
            "if (a == NULL) return PAWL_E_NO_MEMORY;\n"
            "b = arena_copy(x->decide->arena, c); "
            "return b.data != nullptr ? 0 : PAWL_E_NO_MEMORY;\n"
            "if (!ARENA_RESERVE(decide->arena, &d, &e, 1)) return PAWL_E_NO_MEMORY;\n"
            "f = ARENA_NEW(arena, int); if (f == NULL) return PAWL_E_NO_MEMORY;\n",
        },
        {"workflow/a.c:1", "workflow/a.c:4", "workflow/a.c:5"},
    ),
    "kinds": (
        {
            ENGINE_KINDS: "TASK(workflow)\nTASK(set)\nTASK(nap)\n",
            **dict.fromkeys(CONSOLE_KINDS, "const KINDS = ['set'];\ncase 'set':\n"
                            "[data-kind='set']\ntemplate('Set', 'set'\n"
                            "const KIND_FORMS = {\n  set: '',\n};\n"),
        },
        {f"{path}:1" for path in CONSOLE_KINDS},
    ),
}


def place(error):
    return ":".join(error.split(":")[:2])


def judge(rule, root, tree):
    errors = RULES[rule](root, tree)
    wrong, places = FIXTURES[rule]
    with tempfile.TemporaryDirectory() as directory:
        for path, text in wrong.items():
            pathlib.Path(directory, path).parent.mkdir(parents=True, exist_ok=True)
            pathlib.Path(directory, path).write_text(text, encoding="utf-8")
        refused = {place(error) for error in RULES[rule](directory, wrong)}
    if refused != places:
        errors.append(
            f"the wrong fixture of {rule} is refused at {sorted(refused)}, not at {sorted(places)}")
    return errors


def main():
    root = pathlib.Path(sys.argv[1]).resolve()
    tree = tree_read(root)
    trees = dict.fromkeys(RULES, tree)
    if sys.argv[2:]:  # the formatter takes most of the time, and judges each file alone
        trees["format"] = {path: tree[path] for path in sys.argv[2:] if path in tree}
    with concurrent.futures.ThreadPoolExecutor(len(RULES)) as pool:
        judged = dict(zip(RULES, pool.map(lambda rule: judge(rule, root, trees[rule]), RULES)))
    for rule, errors in judged.items():
        for error in errors:
            print(error)
        print(f"{rule}: {len(errors)} against the style")
    return 1 if any(judged.values()) else 0


if __name__ == "__main__":
    sys.exit(main())
