"""Run the linters of TOOLS on every file added after EXEMPT_COMMIT.

A file that existed at that commit is exempt, also after a move. mypy and maps.py skip tests. Each
tool must also reject a deliberately wrong file, so a broken configuration cannot pass unnoticed.
"""
import argparse
import collections
import concurrent.futures
import hashlib
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import zlib

EXEMPT_COMMIT = "337e0ff2"
ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD = ROOT / "build" / "sim"
VENV = ROOT / "build" / "tools" / "venv" / "bin"
CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")
STAMPS = CACHE / "pawl" / "clang-tidy"  # shared by all clones, like the compiler cache
# The analyzer does not know that a failed cmocka assertion ends the case.
NOT_FOR_TESTS = "--checks=-clang-analyzer-unix.Stream,-clang-analyzer-unix.StdCLibraryFunctions"
# The analyzer's search of paths takes nine tenths of clang-tidy's time.
WITHOUT_ANALYZER = "--checks=-clang-analyzer-*"
TYPED_TOOLS = r"tests/bench/driver/|tests/runner/(?!test_)|sdk/python/tests/code_types"

Tool = collections.namedtuple("Tool", "command wrong_name wrong_text finding")
CLANG_TIDY = ["clang-tidy-22", "--quiet", f"--config-file={ROOT}/.clang-tidy", f"-p={BUILD}",
              "--extra-arg-before=-xc", "--extra-arg=-w", f"--extra-arg=-I{ROOT}",
              f"--extra-arg=-I{ROOT}/client"]  # the examples include libpawl's headers as users do
TOOLS = {
    "clang-tidy": Tool(
        [*CLANG_TIDY, WITHOUT_ANALYZER], "wrong.c", "int wrong(int a)\n{\n    return a == a;\n}\n",
        "redundant-expression"),
    "analyzer": Tool(
        CLANG_TIDY, "wrong.c", "int wrong(void)\n{\n    int *none = 0;\n    return *none;\n}\n",
        "NullDereference"),
    "maps": Tool(
        [sys.executable, ROOT / "tests" / "lint" / "maps.py"], "wrong.c",
        "pack_map(out, 2 +\n    has_error);\n", "computed by hand"),
    "ruff": Tool(
        [VENV / "ruff", "check", "--quiet", "--no-cache", f"--config={ROOT}/ruff.toml"],
        "wrong.py", "import os\n", "F401"),
    "mypy": Tool(
        [VENV / "mypy", "--strict", "--scripts-are-modules", f"--cache-dir={ROOT}/build/mypy",
         f"--config-file={ROOT}/tests/lint/mypy.ini"],
        "wrong.py", "def untyped(value):\n    return value\n", "no-untyped-def"),
    "shellcheck": Tool(
        ["shellcheck", "--external-sources"], "wrong.sh", "#!/bin/sh\nrm $1\n", "SC2086"),
    "actionlint": Tool(
        [ROOT / "build" / "tools" / "actionlint", "-pyflakes="], "wrong.yaml",
        "on: push\njobs:\n  wrong:\n    steps:\n      - run: exit\n",
        '"runs-on" section is missing'),
}


def git(*words):
    result = subprocess.run(["git", "-c", "core.quotePath=off", *words], cwd=ROOT,
                            capture_output=True, text=True, check=False)
    if result.returncode != 0:
        sys.exit(f"lint needs the git history back to {EXEMPT_COMMIT} (in a shallow clone, run "
                 f"git fetch --unshallow): {result.stderr.strip()}")
    return result.stdout


def follow_moves(exempt, changes):
    """Update the exempt paths by one commit's `--name-status` lines."""
    rows = [line.split("\t") for line in changes.splitlines() if line]
    deleted = {row[1] for row in rows if row[0] == "D"} & exempt
    moved = {row[1]: row[2] for row in rows if row[0].startswith("R") and row[1] in exempt}
    # Git does not recognise the move of a short file whose include paths changed with it.
    names = {os.path.basename(path) for path in deleted}
    added = {row[1] for row in rows if row[0] == "A" and os.path.basename(row[1]) in names}
    return (exempt - deleted - set(moved)) | set(moved.values()) | added


def new_files():
    exempt = set(git("ls-tree", "-r", "--name-only", EXEMPT_COMMIT).splitlines())
    options = ["--name-status", "-M", "-l0", "--diff-filter=ADR"]
    history = git("log", "--reverse", "--first-parent", "--format=%x00", *options,
                  f"{EXEMPT_COMMIT}..HEAD")
    for changes in [*history.split("\0"), git("diff", *options, "HEAD")]:
        exempt = follow_moves(exempt, changes)
    paths = git("ls-files", "--cached", "--others", "--exclude-standard").splitlines()
    return sorted(path for path in set(paths) - exempt
                  if (ROOT / path).is_file() and "/corpus/" not in path)


def tools_for(path):
    first_line = (ROOT / path).read_bytes().partition(b"\n")[0]
    interpreter = first_line if first_line.startswith(b"#!") else b""
    if path.startswith(".github/workflows/"):
        return ["actionlint"]
    if path.endswith((".c", ".h")):
        return ["clang-tidy", "analyzer", *([] if path.startswith("tests/") else ["maps"])]
    if path.endswith(".py") or b"python" in interpreter:
        is_test = "/tests/" in f"/{path}" and not re.match(TYPED_TOOLS, path)
        return ["ruff"] if is_test else ["ruff", "mypy"]
    return ["shellcheck"] if path.endswith(".sh") or interpreter.endswith(b"sh") else []


def run(tool, paths):
    """Return the tool's findings; empty if there are none."""
    try:
        result = subprocess.run([*TOOLS[tool].command, *paths], cwd=ROOT, text=True, check=False,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    except FileNotFoundError:
        return f"{tool} is not installed: run scripts/install --tests\n"
    return (result.stdout or f"{tool} failed\n") if result.returncode != 0 else ""


def run_clang_tidy(tool, path):
    """Skip a file that has passed with the same text, project headers and configuration."""
    options = [NOT_FOR_TESTS] if tool == "analyzer" and path.startswith("tests/") else []

    texts, waiting = {}, [path, ".clang-tidy"]
    while waiting:
        name = waiting.pop()
        if name not in texts and (ROOT / name).is_file():
            texts[name] = (ROOT / name).read_text()
            for header in re.findall(r'^#include "(.+)"', texts[name], re.M):
                waiting += [header, os.path.join(os.path.dirname(name), header)]
    inputs = (CLANG_TIDY[0], tool, path, options, sorted(texts.items()))
    stamp = STAMPS / hashlib.sha256(repr(inputs).encode()).hexdigest()

    findings = "" if stamp.exists() else run(tool, [*options, path])
    if not findings:
        STAMPS.mkdir(parents=True, exist_ok=True)
        stamp.touch()
    return findings


def check_can_fail(name):
    tool = TOOLS[name]
    with tempfile.TemporaryDirectory() as directory:
        wrong = pathlib.Path(directory, tool.wrong_name)
        wrong.write_text(tool.wrong_text)
        findings = run(name, [wrong])
    return "" if tool.finding in findings else f"{name} accepts a wrong file\n{findings}"


def share(text):
    number, count = map(int, text.split("/"))
    if not 1 <= number <= count:
        raise ValueError(text)
    return number - 1, count


def parse():
    parser = argparse.ArgumentParser("scripts/lint")
    parser.add_argument("--analyzer", action="store_true")
    parser.add_argument("--share", type=share, default="1/1")
    parser.add_argument("files", nargs="*", type=lambda path: os.path.relpath(path, ROOT))
    options = parser.parse_args()
    for path in options.files:
        if not (ROOT / path).is_file():
            sys.exit(f"lint: {path} is not a file")
    return options


def main():
    options = parse()
    index, count = options.share
    paths = [path for path in new_files() if zlib.crc32(path.encode()) % count == index
             and (path in options.files or not options.files)]
    tools = ["analyzer"] if options.analyzer else [tool for tool in TOOLS if tool != "analyzer"]

    failed = False
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        for tool in tools:
            files = [path for path in paths if tool in tools_for(path)]
            jobs = [] if options.files else [pool.submit(check_can_fail, tool)]
            if tool in ("clang-tidy", "analyzer"):
                jobs += [pool.submit(run_clang_tidy, tool, path) for path in files]
            else:  # The starters have modules with equal names, which mypy rejects in one run.
                apart = [path for path in files if path.startswith("examples/starter/")]
                groups = [[path for path in files if path not in apart], *([p] for p in apart)]
                jobs += [pool.submit(run, tool, group) for group in groups if group]
            findings = "".join(job.result() for job in jobs)
            print(f"{findings}{tool}: {len(files)} files, {'FAILED' if findings else 'clean'}")
            failed = failed or bool(findings)
    return int(failed)


if __name__ == "__main__":
    sys.exit(main())
