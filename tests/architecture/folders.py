"""Check that the sub-folders of each module are small and form no cycle, in a finished build.

Usage: folders.py BUILD_DIR SOURCE_DIR
"""
import collections
import graphlib
import itertools
import json
import os
import pathlib
import re
import subprocess
import sys

# Headers that lower sub-folders include for their types and constants, as they may any header
# named "types". Calling a function of these headers from below is still an error.
TYPE_HEADERS = {
    "client/pawl.h",
    "node/replica/io/jobs.h",
    "node/replica/replica.h",
    "proto/text/json.h",
    "proto/value/value.h",
    "workflow/definition/clauses/task.h",
    "workflow/definition/definition.h",
    "workflow/expression/expression.h",
    "workflow/expression/syntax/node.h",
    "workflow/run/eval/computation.h",
    "workflow/run/eval/run.h",
}

PRODUCT = ("raft", "proto", "runtime", "wire", "workflow", "node", "client", "programs")
FILES_MAX = 30


def includes(sources):
    """Returns (user, used file, explanation) for each header that is included for its functions."""
    return [(path, header, f"{path} includes {header}") for path, text in sources.items()
            for header in re.findall(r'^#include "(.+)"', text, re.M)
            if header not in TYPE_HEADERS and not header.endswith("/types.h")]


def calls(symbols):
    """symbols: source path -> (the names that its object defines, the names that it needs)"""
    homes = collections.defaultdict(list)
    for path, (defined, _) in symbols.items():
        for name in defined:
            homes[name].append(path)
    return [(path, home, f"{path} uses {name} of {home}")
            for path, (_, needed) in symbols.items() for name in sorted(needed)
            for home in homes[name]]


def check_cycles(uses, modules):
    """Returns an example of each arrow in a cycle. arrows.py checks the arrows between modules."""
    def module_of(folder):
        return folder if folder in modules or not folder else module_of(os.path.dirname(folder))

    arrows = collections.defaultdict(dict)
    for user, used, explanation in uses:
        start, end = os.path.dirname(user), os.path.dirname(used)
        if start != end and module_of(start) == module_of(end):
            arrows[start][end] = explanation

    try:
        graphlib.TopologicalSorter(arrows).prepare()
    except graphlib.CycleError as error:
        return [f"cycle of sub-folders: {arrows[start][end]}"
                for end, start in itertools.pairwise(error.args[1])]
    return []


def check_sizes(paths):
    counts = collections.Counter(os.path.dirname(path) for path in paths)
    return [f"{folder} has {count} source files, {FILES_MAX} at most"
            for folder, count in counts.items() if count > FILES_MAX]


def read_symbols(build, source):
    paths = {}
    for unit in json.loads((build / "compile_commands.json").read_text()):
        path = os.path.relpath(unit["file"], source)
        output = re.search(r" -o (\S+/pawl\w+\.dir/\S+)", unit["command"])
        if output and path.startswith(PRODUCT) and (build / output[1]).exists():
            paths[output[1]] = path
    symbols = {path: (set(), set()) for path in paths.values()}
    # One call for all objects: nm loads the compilers' plugins at each start.
    lines = subprocess.check_output(["nm", "--extern-only", "--portability", "--print-file-name",
                                     *paths], cwd=build, text=True)
    for output, name, kind in re.findall(r"^(.+): (\S+) ([TDBRU]) ", lines, re.M):
        symbols[paths[output]][kind == "U"].add(name)
    return symbols


def main():
    build, source = (pathlib.Path(word).resolve() for word in sys.argv[1:3])
    sources = {path.relative_to(source).as_posix(): path.read_text()
               for top in PRODUCT for path in (source / top).rglob("*.[ch]")}
    modules = {path.parent.relative_to(source).as_posix()
               for top in PRODUCT for path in (source / top).rglob("CMakeLists.txt")}
    symbols = read_symbols(build, source)
    errors = check_cycles(includes(sources) + calls(symbols), modules) + check_sizes(sources)
    errors += [f"{header} does not exist" for header in TYPE_HEADERS - set(sources)]
    wrong = [
        check_cycles(includes({"proto/base/a.c": '#include "proto/codec/b.h"\n'}) +
                     calls({"proto/codec/b.c": (set(), {"a"}), "proto/base/a.c": ({"a"}, set())}),
                     modules),
        check_sizes([f"proto/base/{number}.c" for number in range(FILES_MAX + 1)]),
    ]
    if not all(wrong) or sum(all(names) for names in symbols.values()) < 300:
        errors.append("a wrong fixture passed, or the objects were not found")
    print(*errors, f"folders: {len(errors)} wrong arrows", sep="\n")
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main())
