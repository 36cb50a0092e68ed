#include "tests/workflow/expression/programs.h"

#include <stdio.h>
#include <string.h>

enum { DEPTH_MAX = 4 };

const char program_input[] =
    "{\"a\":[1,2,{\"b\":null,\"c\":\"x\"}],\"b\":{\"a\":1,\"b\":[true,false],\"c\":2.5},"
    "\"c\":\"text\",\"d\":[],\"e\":{},\"f\":[[3,1],[2],\"z\",null],\"g\":-4,\"h\":0}";

static uint32_t draw(struct generator *generator, uint32_t below)
{
    generator->seed = generator->seed * 6364136223846793005u + 1442695040888963407u;
    return (uint32_t)(generator->seed >> 33) % below;
}

static void emit(struct generator *generator, const char *text)
{
    const size_t size = strlen(text);
    if (generator->size + size >= PROGRAM_BYTES)
        return;
    memcpy(generator->text + generator->size, text, size + 1);
    generator->size += size;
}

static void expression(struct generator *generator, int depth);

/* A template: E is an expression, V a variable in scope, N the one that comes into scope; anything
 * else stands as it is. */
static void expand(struct generator *generator, const char *template, int depth)
{
    for (; *template != '\0'; template++) {
        char name[16] = {*template, '\0'};
        const int count = generator->variable_count;
        if (*template == 'E') {
            expression(generator, depth + 1);
            continue;
        }
        if ((*template == 'V' && count > 0) || *template == 'N')
            snprintf(name, sizeof name, "$v%d",
                     *template == 'N' ? count : (int)draw(generator, (uint32_t)count));
        emit(generator, name);
    }
}

static void leaf(struct generator *generator)
{
    static const char *const leaves[] = {
        ".",
        ".a",
        ".b",
        ".c?",
        ".[0]?",
        ".[]?",
        "..",
        "null",
        "true",
        "false",
        "0",
        "1",
        "-2",
        "2.5",
        "\"x\"",
        "\"\"",
        "[]",
        "{}",
        "[1,2,3]",
        "{\"a\":1}",
        "empty",
        ".f",
        ".d",
        ".e",
        ".a[2]",
        ".g",
        ".h",
        ".b.c",
        ".[1:]?",
        ".[-1:]?",
        "error(\"x\")",
        "keys",
        "add",
        "sort",
        "length",
        "type",
        "not",
        "first",
        "last",
        "tojson",
        "unique",
        "min",
        "max",
        "any",
        "flatten",
        "[.]",
        "to_entries",
        "tostring",
        "[paths]",
        "ascii_downcase",
        "explode",
        "tonumber",
        "values",
        "scalars",
        "floor",
        "-.",
        ".a?.b?",
    };
    if (generator->variable_count > 0 && draw(generator, 4) == 0)
        expand(generator, "V", DEPTH_MAX);
    else
        emit(generator, leaves[draw(generator, sizeof leaves / sizeof *leaves)]);
}

/* A template with a variable that is in scope for what follows it. */
static void binding(struct generator *generator, int depth)
{
    static const char *const heads[] = {"((E) as N | ", "(reduce (E) as N (E; ",
                                        "(foreach (E) as N (E; ", "((E) as [N] | ",
                                        "((E) as {a: N} | "};
    const uint32_t kind = draw(generator, sizeof heads / sizeof *heads);
    expand(generator, heads[kind], depth);
    generator->variable_count++;
    expression(generator, depth + 1);
    emit(generator, kind == 1 || kind == 2 ? "))" : ")");
    generator->variable_count--;
}

/* E is an expression. */
static const char *const templates[] = {
    "(E | E)",
    "(E, E)",
    "[E]",
    "(E + E)",
    "(E - E)",
    "(E * E | if . == \"\" then null else . end)", /* "x" * 0 is "" since 1.7 */
    "([E, E] | .[0] / .[1])",
    "([E, E] | .[0] % .[1])",
    "(E == E)",
    "(E != E)",
    "(E < E)",
    "(E >= E)",
    "-(E)",
    "(E // E)",
    "(E and E)",
    "(E or E)",
    "(E | not)",
    "{a: (E), \"b\": (E)}",
    "{(E | tostring): (E)}",
    "(if E then E else E end)",
    "(if E then E elif E then E else E end)",
    "([try E catch E] | .[])",
    "([(E)?] | .[])",
    "\"<\\(E)>\"",
    "\"\\(E)-\\(E)\"",
    "map(E)",
    "select(E)",
    "map_values(E)",
    "first(E)",
    "[limit(2; E)]",
    "isempty(E)",
    "any(E; E)",
    "all(E; E)",
    "[range(E; 3)]",
    "sort_by(E)",
    "group_by(E)",
    "min_by(E)",
    "max_by(E)",
    "unique_by(E)",
    "(E | .[E])",
    "(E | .[0:2])",
    "(E | .[E:E]?)",
    "(.a |= E)",
    "(.a[] |= E)",
    "(.[0]? |= E)",
    "(.b = E)",
    "(.b[]? = E)",
    "(.c += E)",
    "(.h //= E)",
    "(.b.c *= E)",
    "(.f[0][1:] = E)",
    "((.a, .d) |= E)",
    "(.[\"a\", \"b\"] = E)",
    "(.a[E]? |= E)",
    "(.. |= E)",
    "(.b |= with_entries(.value |= E))",
    "(.a | map(select(E)))",
    "del(.a, .b)",
    "del(.a[E]?)",
    "(E | del(.[0]))",
    "(E | del(.a, .b))",
    "(E | delpaths([[\"a\"], [\"b\", \"a\"]]))",
    "(E | setpath([\"a\"]; E))",
    "(E | setpath([0, \"b\"]; E))",
    "(E | getpath([\"a\", 0]))",
    "path(.a | .[0]?)",
    "[path(..)]",
    "[path(.a[]?, .b.c, first(.f[]))]",
    "[path(if E then .a else .b end)]",
    "[path(.h // .a)]",
    "(E | [paths])",
    "(E | [paths(type == \"number\")])",
    "(E | [paths(scalars)])",
    "(E | to_entries)",
    "(E | with_entries(.))",
    "(E | to_entries | from_entries)",
    "with_entries(.value |= E)",
    "(E | has(E))",
    "(E | contains(E))",
    "(E | inside(E))",
    "(E | indices(1))",
    "(E | index(\"t\"))",

    "(E | flatten(1))",
    "(E | transpose)",
    "(E | arrays | reverse)",
    "(E | add)",
    "([E] | add)",
    "(E | nth(1))",
    "(E | [isnan, isinfinite, isnormal])",
    "[E | finites, normals]",
    "([E, E] | combinations)",
    "(E | until(length < 1; .[1:]))",
    "(E | walk(.))",
    "(E | walk(if type == \"number\" then . + 1 else . end))",
    "(E | [.. | scalars])",
    "[recurse(if type == \"array\" then .[] else empty end)]",
    "[E | tostream]",
    "fromstream(E | tostream)",
    "(E | tojson | fromjson)",
    "(E | tostring)",
    "(E | @json)",
    "(E | @html)",
    "(E | @csv)",
    "(E | @tsv)",
    "(E | @sh)",
    "(E | @base64)",
    "(E | @text)",
    "(E | split(E))",
    "(E | join(\",\"))",
    "(E | ltrimstr(\"t\"))",
    "(E | rtrimstr(\"t\"))",
    "(E | startswith(\"t\"))",
    "(E | endswith(\"t\"))",
    "(E | ascii_upcase)",
    "(E | utf8bytelength)",
    "(E | floor)",
    "(E | length)",
    "(label $f | E | if . == 1 then break $f else . end)",
    "[label $f | (E, break $f, E)]",
    "[foreach (E) as [$p, $q] (0; [., $p]; [$q, .])]",
    "(reduce (E) as {a: $p} (E; [., $p]))",
    "([(E) as [$p] ?// $p | [$p]] | .[])",
    "(def f: E; f | f)",
    "(def f(g): g | g; f(E))",
    "(def f($p; g): [$p, g]; f(E; E))",
    "(def f: if type == \"array\" then map(f) else E end; f)",
    "(def f(x): [x, (1 | x)]; def g: E; f(g))",
};

static void expression(struct generator *generator, int depth)
{
    if (depth >= DEPTH_MAX || draw(generator, 5) == 0) {
        leaf(generator);
        return;
    }
    const uint32_t choice = draw(generator, sizeof templates / sizeof *templates + 12);
    if (choice >= sizeof templates / sizeof *templates)
        binding(generator, depth);
    else
        expand(generator, templates[choice], depth);
}

void program_generate(uint64_t seed, struct generator *generator)
{
    *generator = (struct generator){.seed = seed};
    expression(generator, 0);
}
