#!/usr/bin/env python3
"""The arrows between rooms, and between the files of a room, as checks over a finished build.

  links     every room links alone with what it may use
  includes  every object read only headers of rooms and libraries that its room may include
  rings     no room uses one that uses it, and no file of a room one that calls it back
  owners    each part of the replica loop changes its own state alone
  symbols   raft and workflow take nothing from libc that tells time, draws randomness, reads the
            environment or prints

Each check also runs over a deliberately wrong fixture and must refuse it. Usage: arrows.py CHECK
BUILD_DIR SOURCE_DIR
"""
import pathlib
import re
import subprocess
import sys
import tempfile

SHELL, EXEC, ADMIN, AUTHORING, EXPORT, MONITOR, VOCABULARY, RESOURCES, RULES, TRANSFER = (
    f"programs/common/{name}"
    for name in ("shell", "exec", "admin", "authoring", "export", "monitor", "vocabulary",
                 "resources", "rules", "transfer"))

# room: (rooms it may use, libraries it may use), each below what it uses
ARROWS = {
    "raft": ([], []),
    "proto": ([], ["msgpack", "sodium", "yaml", "zstd"]),
    "runtime": (["proto", "workflow/time"], ["sodium"]),
    "workflow/regex": (["proto"], ["oniguruma"]),
    "workflow/time": (["proto"], []),
    "workflow/expression": (["proto", "workflow/time", "workflow/regex"], []),
    "workflow/schema": (["proto", "workflow/expression"], []),
    "workflow/gate": (["proto"], []),
    "workflow/definition": (["proto", "workflow/time", "workflow/expression", "workflow/schema",
                             "workflow/gate"], []),
    "workflow/rows": (["proto"], []),
    "workflow/dispatch": (["proto", "workflow/rows"], []),
    "workflow/filter": (["proto", "workflow/time", "workflow/expression", "workflow/definition",
                         "workflow/rows", "workflow/regex"], []),
    "workflow/run": (["proto", "workflow/time", "workflow/expression", "workflow/schema",
                      "workflow/definition", "workflow/rows", "workflow/gate", "workflow/filter",
                      "workflow/dispatch", "workflow/regex"], []),
    "workflow/tasks": (["proto", "workflow/time", "workflow/expression", "workflow/definition",
                        "workflow/rows", "workflow/run"], []),
    "workflow/shape": (["proto", "workflow/time", "workflow/expression", "workflow/definition",
                        "workflow/rows", "workflow/run", "workflow/tasks", "workflow/schema"], []),
    "workflow/query": (["proto", "workflow/time", "workflow/expression", "workflow/definition",
                        "workflow/rows", "workflow/gate", "workflow/filter", "workflow/run",
                        "workflow/dispatch"], ["utf8proc"]),
    "workflow/privacy": (["proto", "workflow/definition", "workflow/filter", "workflow/query",
                          "workflow/rows"], []),
    "workflow": (["proto", "workflow/expression", "workflow/definition", "workflow/rows",
                  "workflow/gate", "workflow/run", "workflow/tasks", "workflow/query",
                  "workflow/dispatch", "workflow/shape"], []),
    "workflow/trial": (["proto", "workflow/time", "workflow/expression", "workflow/definition",
                        "workflow/rows", "workflow/gate", "workflow/run", "workflow/query",
                        "workflow", "workflow/dispatch", "workflow/schema"], []),
    "wire/noise": (["proto"], ["sodium"]),
    "wire": (["proto", "wire/noise"], ["nng", "sodium"]),
    "node/log": (["proto"], []),
    "node/store": (["proto", "runtime"], ["lmdb", "sodium", "xxhash", "zstd"]),
    "node/backup": (["proto", "node/store"], ["zstd", "xxhash"]),
    "node/replica": (["proto", "raft", "workflow", "node/log", "node/store", "node/backup",
                      "workflow/dispatch", "workflow/time", "workflow/privacy"], []),
    "node/host": (["proto", "runtime", "workflow/time", "wire/noise", "node/log"], ["openssl"]),
    "node/cluster": (["proto", "runtime", "wire", "node/host", "node/replica"], ["sodium"]),
    "node/http": (["proto", "runtime", "node/host"], ["microhttpd"]),
    "node": (["proto", "workflow", "wire", "node/log", "node/store", "node/replica", "node/host",
              "node/cluster", "node/backup", "node/http", "workflow/time", "runtime"], ["sodium"]),
    "client": (["proto", "wire"], ["sodium"]),
    VOCABULARY: (["proto"], []),
    SHELL: (["proto", "runtime", "wire", "client", "workflow/time", VOCABULARY], ["sodium"]),
    EXEC: (["proto", "client", SHELL], []),
    ADMIN: (["proto", "client"], ["sodium"]),
    AUTHORING: (["proto", "workflow/time", "workflow/definition", "workflow/expression",
                 "workflow/tasks", "workflow/trial", "workflow/shape", "runtime"], []),
    EXPORT: (["proto", "client", SHELL, "workflow/time"], []),
    RESOURCES: (["proto", "runtime", SHELL, "workflow/definition"], []),
    RULES: (["proto", "runtime", "client", SHELL, RESOURCES, "workflow/definition",
             "workflow/expression"], ["sodium"]),
    "programs/common/formats": (["proto"], ["expat", "sodium"]),
    "programs/common/draft": ([], ["sodium"]),
    "programs/common/tls": (["proto", "runtime"], ["gnutls", "sodium"]),
    TRANSFER: (["proto"], ["curl", "sodium"]),
    "programs/common/files": (["proto", "runtime", "workflow/time", TRANSFER,
                               "programs/common/formats"],
                              ["curl", "gnutls", "sodium"]),
    "programs/common/results": (["proto", "runtime", RESOURCES, "programs/common/files",
                                 "workflow/definition", "workflow/expression"], ["csv"]),
    "programs/common/mentions": (["proto", "client", RESOURCES], []),
    MONITOR: (["proto", "runtime", "client", SHELL], ["microhttpd", "sodium"]),
    "programs/cli": (["proto", "runtime", "wire", "client", SHELL, EXEC, "workflow/time",
                      "workflow/definition", "workflow/expression", "workflow/tasks",
                      "workflow/trial", "workflow/shape", "workflow/schema", ADMIN, AUTHORING,
                      RESOURCES, VOCABULARY, "programs/common/draft", "workflow/filter",
                      "workflow/rows"],
                     ["seccomp", "sodium", "zstd"]),
    "programs/connect": (["proto", "runtime", "client", SHELL, EXEC, "workflow/expression",
                          "workflow/schema", "workflow/time", RESOURCES, RULES, MONITOR, TRANSFER,
                          "programs/common/files", "programs/common/formats",
                          "programs/common/draft", "programs/common/results",
                          "programs/common/mentions"],
                         ["brotli", "csv", "curl", "gnutls", "resolv", "sodium", "zlib", "zstd"]),
    "programs/gateway": (["proto", "client", SHELL, EXEC, "workflow/regex", "workflow/definition",
                          ADMIN, AUTHORING, "workflow/time", "workflow/tasks",
                          "workflow/expression", "workflow/trial", "workflow/shape",
                          "programs/common/tls", "workflow/schema", MONITOR,
                          "programs/common/files", "programs/common/mentions"],
                         ["microhttpd", "gnutls", "sodium"]),
    "programs/sql": (["proto", "runtime", "client", SHELL, EXEC, MONITOR, RESOURCES, RULES,
                      "workflow/definition", "workflow/expression", "workflow/time",
                      "programs/common/files", "programs/common/results"],
                     ["libpq", "mariadb", "sodium"]),
    "programs/hooks": (["proto", "runtime", "client", SHELL, EXEC, ADMIN, MONITOR, RESOURCES, RULES,
                        "programs/common/tls", "programs/common/formats", "programs/common/files"],
                       ["microhttpd", "gnutls", "sodium"]),
    "programs/traces": (["proto", "runtime", "client", SHELL, EXEC, "workflow/time", EXPORT,
                         MONITOR, TRANSFER],
                        ["curl", "zlib"]),
    "programs/kafka": (["proto", "runtime", "client", SHELL, EXEC, EXPORT, "workflow/definition",
                        "workflow/expression", "workflow/rows", MONITOR, VOCABULARY, RESOURCES,
                        RULES, TRANSFER],
                       ["curl", "rdkafka", "sodium"]),
    "programs/sso": (["proto", "runtime", "client", SHELL, EXEC, "workflow/definition",
                      "workflow/expression", MONITOR, RESOURCES, RULES, TRANSFER],
                     ["cjose", "curl", "openssl", "sodium"]),  # the headers of cjose need OpenSSL
    "programs/stats": (["proto", "runtime", "client", SHELL, ADMIN, "workflow/time", EXPORT,
                        MONITOR],
                       ["lmdb", "sodium"]),
}

# Files of a room that call each other in a ring by their nature, and why.
NATURAL_RINGS = {
    "workflow/expression": {
        "parser parser_make parser_term": "an expression holds expressions",
        "evaluate machine plain resume": "so does its evaluation",
    },
    "workflow/schema": {
        "keywords schema": "a schema holds schemas",
    },
}

# Rooms that may have threads, and all inside them.
THREADED = ("node", "client", "programs", "wire")

# library: (headers, as a pattern over their paths; what the linker is told)
LIBRARIES = {
    "msgpack": (r"/msgpack(\.h|/)", subprocess.getoutput(
        "pkg-config --silence-errors --libs msgpack-c || pkg-config --libs msgpack").split()),
    "sodium": (r"/sodium(\.h|/)", ["-lsodium"]),
    "yaml": (r"/yaml\.h$", ["-lyaml"]),
    "nng": (r"/nng/", ["-lnng"]),
    "lmdb": (r"/lmdb\.h$", ["-llmdb"]),
    "zstd": (r"/zstd\w*\.h$", ["-lzstd"]),
    "seccomp": (r"/include/seccomp(-syscalls)?\.h$", ["-lseccomp"]),
    "microhttpd": (r"/microhttpd\.h$", ["-lmicrohttpd"]),
    "gnutls": (r"/gnutls/", ["-lgnutls"]),
    "xxhash": (r"/xxh(ash|3)\.h$", []),
    "oniguruma": (r"/onig\w*\.h$", ["-lonig"]),
    "utf8proc": (r"/utf8proc\.h$", ["-lutf8proc"]),
    "openssl": (r"/openssl/", ["-lcrypto"]),
    "zlib": (r"/z(lib|conf)\.h$", ["-lz"]),
    "brotli": (r"/brotli/", ["-lbrotlidec"]),
    "libpq": (r"/postgresql/", ["-lpq"]),
    "mariadb": (r"/mariadb/", ["-lmariadb"]),
    "curl": (r"/curl/", ["-lcurl"]),
    "cjose": (r"/cjose/", ["-lcjose"]),
    "csv": (r"/include/csv\.h$", ["-lcsv"]),
    "expat": (r"/expat\w*\.h$", ["-lexpat"]),
    "resolv": (r"/resolv\.h$", ["-lresolv"]),
    "rdkafka": (r"/librdkafka/", ["-lrdkafka"]),
}

# Headers that a room may not read from libc either.
FORBIDDEN_HEADERS = {
    room: r"/(time|sys/time|sys/random|pthread|threads|stdio|locale|unistd"
    r"|sys/socket|fcntl|signal)\.h$"
    for room in ("raft",)
}

# Arithmetic that the compiler takes from its own library.
COMPILER_HELPERS = (
    r"__(u?divmod|u?div|u?mod|mul|popcount|clz|ctz|ash[lr]|lshr|fix|fixuns|float|floatun)"
    r"[a-z]*(s|d|t)(i|f)[0-9]?"
)

# What raft and workflow may take from outside their rooms.
ALLOWED_SYMBOLS = {
    "raft": r"malloc|calloc|realloc|free|mem(cpy|move|set|cmp)"
    r"|__assert_fail|__stack_chk_fail|__mem(cpy|move|set)_chk",
    "workflow": r"malloc|calloc|realloc|free|mem(cpy|move|set|cmp|chr|mem|rchr)"
    r"|str(len|cat|cpy|cmp|ncmp|chr|rchr|str|tod|spn|cspn|nlen)"
    r"|qsort|bsearch|abort|__assert_fail|__stack_chk_fail|OnigEncodingUTF8"
    r"|utf8proc_(iterate|decompose_char|get_property|encode_char)"
    r"|__(mem(cpy|move|set)|snprintf|vsnprintf|strcat|strncat|stpcpy|strcpy|strncpy)_chk|v?snprintf"
    r"|__isoc99_sscanf|_GLOBAL_OFFSET_TABLE_"
    r"|(f?abs|floor|ceil|trunc|round|rint|nearbyint|sqrt|cbrt|pow|exp|log|fmod|frexp|ldexp|modf"
    r"|sin|cos|tan|asin|acos|atan|atan2|sinh|cosh|tanh|asinh|acosh|atanh|exp2"
    r"|exp10|expm1|log2|log10|log1p|logb|gamma|lgamma|lgamma_r|tgamma"
    r"|significand|drem|nextafter|nexttoward|copysign|fmin|fmax|fma|hypot"
    r"|scalb|scalbn|scalbln|gamma_r|j0|j1|jn|y0|y1|yn|fdim|remainder"
    r"|erf|erfc|ilogb|signgam|isnan|isinf|finite|pow10)l?"
    r"|__(pow|exp|log|log2|log10|exp2|fmod|sqrt|lgamma|gamma|lgamma_r)_finite",
}


def room_of(path):
    """the innermost room that a path lies in; None: it lies in none"""
    for folder in pathlib.PurePosixPath(path.removeprefix("objects/")).parents:
        if folder.as_posix() in ARROWS:
            return folder.as_posix()
    return None


def used_by(room):
    """every room that a room reaches over its arrows"""
    found = set()
    waiting = [room]
    while waiting:
        for other in ARROWS[waiting.pop()][0]:
            if other not in found:
                found.add(other)
                waiting.append(other)
    return found


def run(*command):
    return subprocess.run(command, capture_output=True, text=True)


def archives(build):
    """room -> the static libraries that its sources make"""
    found = {}
    for line in run("ninja", "-C", str(build), "-t", "targets", "all").stdout.splitlines():
        name = line.split(":")[0]
        if re.search(r"/libpawl_\w+\.a$", name) and (build / name).exists():
            found.setdefault(room_of(name), []).append(build / name)
    return found


def link_alone(room, objects, found):
    rooms = used_by(room)
    command = ["cc", "-shared", "-Wl,-z,defs", "-o", "/dev/null", "-Wl,--whole-archive"]
    command += [str(path) for path in objects] + ["-Wl,--no-whole-archive", "-Wl,--start-group"]
    command += [str(path) for other in rooms for path in found.get(other, [])]
    # a room that may be used brings the libraries that it may use itself
    used = set(ARROWS[room][1]).union(*(ARROWS[other][1] for other in rooms))
    command += ["-Wl,--end-group"] + [flag for library in sorted(used)
                                      for flag in LIBRARIES[library][1]]
    return run(*command, "-lm", *(["-lpthread"] if room.startswith(THREADED) else []))


def check_links(build, source):
    found = archives(build)
    errors = [f"{room} has no library of its own" for room in ARROWS if room not in found]
    for room in found:
        result = link_alone(room, found[room], found)
        if result.returncode != 0:
            errors.append(f"{room} does not link alone:\n{result.stderr[:2000]}")
    with tempfile.TemporaryDirectory() as directory:
        wrong = pathlib.Path(directory, "wrong.c")
        wrong.write_text("int wf_decide(void);\nint raft_wrong(void);\nint raft_wrong(void) { "
                         "return wf_decide(); }\n")
        obj = wrong.with_suffix(".o")
        run("cc", "-fPIC", "-c", str(wrong), "-o", str(obj))
        if link_alone("raft", found["raft"] + [obj], found).returncode == 0:
            errors.append(
                "the wrong fixture (raft calling workflow) links: this check sees nothing")
    return errors


def judge_include(room, header):
    """header: as a source of ours names it. None: allowed; else why not"""
    other = room_of(header)
    allowed = other is None or other == room or other in ARROWS[room][0]
    allowed |= other == "runtime" and SHELL in ARROWS[room][0]  # any program may use it
    return None if allowed else f"it may not enter {other}"


def judge_system_header(room, header):
    """header: its absolute path. None: allowed; else why not"""
    for name, (pattern, _) in LIBRARIES.items():
        if re.search(pattern, header) and name not in ARROWS[room][1]:
            return f"it may not use {name}"
    if room in FORBIDDEN_HEADERS and re.search(r"^/usr/include/[a-z_/]*", header):
        direct = re.sub(r"^/usr/include/(x86_64-linux-gnu/|aarch64-linux-gnu/)?", "/", header)
        if re.search("^" + FORBIDDEN_HEADERS[room], direct):
            return "it may not use that part of libc"
    return None


def check_includes(build, source):
    errors, count = [], 0
    tops = {room.partition("/")[0] for room in ARROWS}
    for path in sorted(path for top in tops for path in (source / top).rglob("*.[ch]")):
        name = path.relative_to(source).as_posix()
        room = room_of(name)
        for header in re.findall(r'^#include "(.+)"', path.read_text(), re.M) if room else []:
            count += 1
            why = judge_include(room, header)
            if why is not None:
                errors.append(f"{name} reads {header}: {why}")
    room, target = None, ""
    for line in run("ninja", "-C", str(build), "-t", "deps").stdout.splitlines():
        match = re.match(r"(\S+\.o): #deps.*VALID", line)
        if match:
            target, room = match[1], room_of(match[1])
        elif room is not None and line.startswith("    /usr"):
            count += 1
            why = judge_system_header(room, line.strip())
            if why is not None:
                errors.append(f"{target} reads {line.strip()}: {why}")
    if count < 1000:
        errors.append(f"only {count} headers were found: this check sees nothing")
    wrong = [judge_include("raft", "proto/value/value.h"),
             judge_include("wire", "client/core/core.h"),
             judge_include("workflow", "node/replica/replica.h"),
             judge_include("workflow/rows", "workflow/run/decision/decide.h"),
             judge_system_header("workflow", "/usr/include/lmdb.h"),
             judge_system_header("proto", "/usr/include/nng/nng.h"),
             judge_system_header("raft", "/usr/include/time.h")]
    if None in wrong:
        errors.append(f"wrong fixture {wrong.index(None)} is allowed: this check sees nothing")
    return errors


def rings_of(arrows):
    """The sets of nodes that reach each other; arrows: node -> the nodes that it uses."""

    def reach(begin):
        found, waiting = set(), [begin]
        while waiting:
            for node in arrows.get(waiting.pop(), ()):
                if node not in found:
                    found.add(node)
                    waiting.append(node)
        return found

    reached = {node: reach(node) for node in arrows}
    return {frozenset(other for other in reached[node] if node in reached.get(other, ()))
            for node in arrows if node in reached[node]}


def calls_of(paths):
    """file -> the files whose symbols it uses, among the objects of some archives"""
    wanted, home = {}, {}
    for path in paths:
        for line in run("nm", "-A", "--no-sort", str(path)).stdout.splitlines():
            match = re.match(r".*?:(\w+)\.c\.o:\s*(?:[0-9a-f]+)? (\w) (\S+)$", line)
            if match and match[2] == "U":
                wanted.setdefault(match[1], set()).add(match[3])
            elif match and match[2] in "TDBRC":
                home[match[3]] = match[1]
    return {file: {home[name] for name in names if home.get(name, file) != file}
            for file, names in wanted.items()}


def judge_rings(place, arrows, natural):
    rings = rings_of(arrows)
    errors = [f"{place}: these use each other in a ring: {' '.join(sorted(ring))}"
              for ring in rings - natural]
    return errors + [f"{place}: no ring any more, take it out of NATURAL_RINGS: "
                     f"{' '.join(sorted(ring))}" for ring in natural - rings]


def check_rings(build, source):
    errors = judge_rings("rooms", {room: rooms for room, (rooms, _) in ARROWS.items()}, set())
    for room, paths in archives(build).items():
        natural = {frozenset(files.split()) for files in NATURAL_RINGS.get(room, {})}
        errors += judge_rings(room, calls_of(paths), natural)
    with tempfile.TemporaryDirectory() as directory:
        objects = []
        for name, other in (("one", "two"), ("two", "three"), ("three", "one"), ("four", "one")):
            path = pathlib.Path(directory, name + ".c")
            path.write_text(f"int {other}(void);\nint {name}(void) {{ return {other}(); }}\n")
            objects.append(str(path) + ".o")
            run("cc", "-c", str(path), "-o", objects[-1])
        wrong = pathlib.Path(directory, "libwrong.a")
        run("ar", "rc", str(wrong), *objects)
        if rings_of(calls_of([wrong])) != {frozenset(("one", "two", "three"))}:
            errors.append("the wrong fixture (three files in a ring) is allowed: this check sees "
                          "nothing")
    return errors


PART = r"\bpartition->(\w+)((?:(?:\.|->)\w+|\[[^\]]*\])+)"
CHANGES = (
    r"(?:\+\+|--)" + PART,
    PART + r"\s*(?:=(?!=)|[-+|&]=|\+\+|--)",
    r"(?<!const )struct \w+ \*\w+ = &partition->(\w+)([\w.]*);",
    r"(?:LIST_(?:APPEND|PREPEND|REMOVE)|ARRAY_RESERVE)\(&partition->(\w+)([\w.]*),",
)


def judge_owners(file, text):
    """the parts of the shared struct that a file changes although they are not its own"""
    return [match[0] for pattern in CHANGES for match in re.finditer(pattern, text)
            if match[1] not in (file, "replica")]


def check_owners(build, source):
    errors, count = [], 0
    for path in sorted(source.glob("node/replica/**/*.c")):
        text = path.read_text()
        count += sum(len(re.findall(pattern, text)) for pattern in CHANGES)
        errors += [f"{path.name} changes what another part owns: {change}"
                   for change in judge_owners(path.stem, text)]
    wrong = ("partition->window.bytes = 0;", "partition->reads.at[i].round++;",
             "--partition->flows.count;", "struct window *window = &partition->window;",
             "LIST_APPEND(&partition->sessions.all, session, link);")
    if count < 50 or not all(judge_owners("flush", change) for change in wrong):
        errors.append("the wrong fixture (a part changing another) is allowed: this check sees "
                      "nothing")
    return errors


def undefined(paths):
    symbols, defined = set(), set()
    for path in paths:
        for line in run("nm", "--no-sort", str(path)).stdout.splitlines():
            fields = line.split()
            if len(fields) == 2 and fields[0] in ("U", "w"):
                symbols.add(fields[1].split("@")[0])
            elif len(fields) == 3 and fields[1] in "TDBRVWC":
                defined.add(fields[2])
    return symbols - defined, defined


def judge_symbols(room, wanted, provided):
    return sorted(name for name in wanted - provided
                  if not re.fullmatch(ALLOWED_SYMBOLS[room] + "|" + COMPILER_HELPERS, name))


def check_symbols(build, source):
    found = archives(build)
    errors = []
    for top in ("raft", "workflow"):
        rooms = [room for room in ARROWS if room == top or room.startswith(top + "/")]
        wanted, provided = undefined([path for room in rooms for path in found[room]])
        for other in used_by(top) - set(rooms):
            provided |= undefined(found[other])[1]
        for name in judge_symbols(top, wanted, provided):
            errors.append(f"{top} takes {name} from outside, which is not on its list")
        for name in ("clock_gettime", "rand", "getenv", "printf", "pthread_create", "setlocale"):
            if not judge_symbols(top, {name}, set()):
                errors.append(f"the wrong fixture ({top} calling {name}) is allowed: this check "
                              "sees nothing")
    return errors


def main():
    checks = {"links": check_links, "includes": check_includes, "rings": check_rings,
              "owners": check_owners, "symbols": check_symbols}
    check, build, source = sys.argv[1], pathlib.Path(sys.argv[2]).resolve(), pathlib.Path(
        sys.argv[3]).resolve()
    errors = checks[check](build, source)
    for error in errors:
        print(error)
    print(f"{check}: {len(errors)} wrong arrows")
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main())
