#include "tests/sim/actors/definitions.h"

#include <string.h>

#include "tests/workflow/ledger/effects.h"

/* Workers fail these steps at random, and a seed may have no operator, so the runs must fail. */
#define HEAD(name)  SIM_STANDARD_HEAD(name, "1.0.0", "")
#define LATER(name) SIM_STANDARD_HEAD(name, "2.0.0", "")

/* The stories (check/engine/promises.c) take each stored compensation for an effect. */
#define IF_COMPLETED "compensateOn: [completed]"

/* Its input as it is; in one run of eight, after more work than the loop does itself. */
#define HEAVY "(select($workflow.id[-1:] < \"2\") | [] | .[250000] = 1 | empty), ."
/* The task's input; in half of the runs, with a second output that the mender must accept. */
#define DOUBTFUL "$input, select($workflow.id[-1:] < \"8\")"

const char *const sim_versions[SIM_VERSIONS] = {"1.0.0", "2.0.0"};

#define LATER_CHAIN(output)                                                                        \
    LATER("chain")                                                                                 \
    "do:\n"                                                                                        \
    "  - look: { call: a.one, with: { n: 0 }, output: { as: '" output "' } }\n"                    \
    "  - one: { call: a.one, with: { n: '${ .n }' } }\n"                                           \
    "  - two: { call: a.two, with: { n: 2 } }\n"                                                   \
    "  - three: { call: a.three, with: { before: '${ . }' } }\n"
const struct sim_definition sim_doubtful_chain = {.name = "chain", .later = LATER_CHAIN(DOUBTFUL)};
static const char later_chain[] = LATER_CHAIN("$input");
static const char later_choice[] =
    LATER("choice") "do:\n"
                    "  - look: { call: a.one, with: { n: '${ .n }' }, output: { as: "
                    "'${ $workflow.input }' } }\n"
                    "  - which:\n"
                    "      switch:\n"
                    "        - even: { when: '${ .n % 2 == 0 }', then: left }\n"
                    "        - odd: { then: right }\n"
                    "  - right: { call: b.right, with: { n: 2 }, then: end }\n"
                    "  - left: { call: b.left, with: { n: 1 } }\n"
                    "  - final: { call: a.three, with: { n: 3 } }\n";
static const char later_nap[] = LATER("nap") "do:\n"
                                             "  - before: { call: a.one, with: { n: '${ .n }' } }\n"
                                             "  - look: { call: a.two, with: { n: 0 } }\n"
                                             "  - doze: { wait: { milliseconds: 700 } }\n"
                                             "  - sleep: { wait: PT4S }\n"
                                             "  - after: { call: a.three, with: { n: 3 } }\n";
static const char later_stubborn[] =
    LATER("stubborn") "do:\n"
                      "  - look: { set: '${ . }' }\n"
                      "  - attempt:\n"
                      "      try:\n"
                      "        - look: { call: a.one, with: { n: 1 }, output: { as: '$input' } }\n"
                      "        - first: { call: c.flaky, with: { n: '${ .n }' } }\n"
                      "        - second: { call: c.flaky, with: { n: 2 } }\n"
                      "      catch:\n"
                      "        retry: { delay: PT0.1S, limit: { attempt: { count: 2 } } }\n"
                      "        do:\n"
                      "          - look: { call: a.two, with: { n: 0 } }\n"
                      "          - mend: { call: c.mend, with: { why: '${ $error.type }' } }\n"
                      "  - finish: { call: a.three, with: { n: 3 } }\n";
static const char later_saga[] =
    "document: { dsl: '1.0.3', namespace: " SIM_NAMESPACE ", name: saga, version: '2.0.0',\n"
    "            metadata: { pawl: { defaults: standard, onFault: compensate } } }\n"
    "do:\n"
    "  - look: { call: a.one, with: { n: 0 } }\n"
    "  - reserve:\n"
    "      call: d.reserve\n"
    "      with: { n: 1 }\n"
    "      metadata: { pawl: { " IF_COMPLETED
    ", compensate: { call: undo.release, with: { n: 11 } } } }\n"
    "  - charge:\n"
    "      call: d.charge\n"
    "      with: { n: 2 }\n"
    "      metadata: { pawl: { " IF_COMPLETED
    ", compensate: { call: undo.refund, with: { n: 12 } } } }\n"
    "  - weigh: { call: a.two, with: { n: 0 } }\n"
    "  - book:\n"
    "      call: d.book\n"
    "      with: { n: 3 }\n"
    "      metadata: { pawl: { " IF_COMPLETED
    ", compensate: { call: undo.cancel, with: { n: 13 } } } }\n"
    "  - ship: { call: d.ship, with: { n: 4 } }\n";
static const char later_mend[] =
    LATER("mend") "do:\n"
                  "  - look: { set: '${ . }' }\n"
                  "  - trip:\n"
                  "      try:\n"
                  "        - look: { call: a.one, with: { n: 0 }, output: { as: '$input' } }\n"
                  "        - reserve:\n"
                  "            call: d.reserve\n"
                  "            with: { n: '${ .n }' }\n"
                  "            metadata: { pawl: { " IF_COMPLETED
                  ", compensate: { call: undo.release, with: { n: 1 "
                  "} } } }\n"
                  "        - pay:\n"
                  "            try:\n"
                  "              - charge:\n"
                  "                  call: d.charge\n"
                  "                  with: { n: 2 }\n"
                  "                  metadata: { pawl: { " IF_COMPLETED
                  ", compensate: { call: undo.refund, with: { "
                  "n: 2 } } } }\n"
                  "            catch:\n"
                  "              retry: { delay: { milliseconds: 50 }, limit: { attempt: { count: "
                  "2 } } }\n"
                  "        - ship: { call: d.ship, with: { n: 4 } }\n"
                  "      catch:\n"
                  "        retry: { delay: { milliseconds: 100 }, limit: { attempt: { count: 2 } } "
                  "}\n"
                  "        do:\n"
                  "          - undo: { call: pawl.compensate }\n"
                  "          - note: { call: a.two, with: { n: 5 } }\n"
                  "  - last: { call: a.three, with: { n: 6 } }\n";
static const char later_once[] =
    LATER("once") "do:\n"
                  "  - look: { call: a.one, with: { n: '${ .n }' } }\n"
                  "  - careful:\n"
                  "      try:\n"
                  "        - look: { call: a.two, with: { n: 1 } }\n"
                  "        - pay:\n"
                  "            call: e.pay\n"
                  "            with: { n: 3 }\n"
                  "            metadata: { pawl: { atMostOnce: true } }\n"
                  "      catch:\n"
                  "        do:\n"
                  "          - ask: { call: e.ask, with: { n: 1 } }\n"
                  "  - done: { call: a.three, with: { n: 2 } }\n";
static const char later_hurry[] =
    LATER("hurry") "do:\n"
                   "  - limited:\n"
                   "      try:\n"
                   "        - look: { call: a.one, with: { n: 0 } }\n"
                   "        - slow: { call: f.slow, with: { n: 1 }, timeout: { after: PT3S } }\n"
                   "      catch:\n"
                   "        do:\n"
                   "          - look: { call: a.one, with: { n: 1 } }\n"
                   "          - instead: { call: a.two, with: { n: 2 } }\n"
                   "  - done: { call: a.three, with: { n: 3 } }\n";
static const char later_rounds[] =
    LATER("rounds") "do:\n"
                    "  - look: { call: a.one, with: { n: 1 } }\n"
                    "  - empty: { set: '${ [] }' }\n"
                    "  - whole:\n"
                    "      try:\n"
                    "        - boxes:\n"
                    "            for: { each: box, in: '[2, 0, 1]', at: number }\n"
                    "            do:\n"
                    "              - look: { call: a.two, with: { n: 1 }, output: { as: '$input' } "
                    "}\n"
                    "              - parts:\n"
                    "                  for: { in: '[range($box)]' }\n"
                    "                  do:\n"
                    "                    - careful:\n"
                    "                        try:\n"
                    "                          - pack:\n"
                    "                              call: g.pack\n"
                    "                              with: { box: '${ $number }', part: '${ $item }' "
                    "}\n"
                    "                              output: { as: '$input + [[$number, $item]]' }\n"
                    "                        catch:\n"
                    "                          retry: { delay: PT0.05S, limit: { attempt: { count: "
                    "3 } } }\n"
                    "              - seal:\n"
                    "                  call: g.seal\n"
                    "                  with: { box: '${ $number }' }\n"
                    "                  output: { as: '$input + [$number]' }\n"
                    "      catch:\n"
                    "        retry: { delay: PT0.1S, limit: { attempt: { count: 2 } } }\n";

/* Steps side by side, of which some are tried again and some lose; the later version does no more
 * inside, for what has begun there has begun. */
#define BESIDE                                                                                     \
    "  - all:\n"                                                                                   \
    "      try:\n"                                                                                 \
    "        - both:\n"                                                                            \
    "            fork:\n"                                                                          \
    "              branches:\n"                                                                    \
    "                - one: { call: a.one, with: { n: 1 } }\n"                                     \
    "                - nap:\n"                                                                     \
    "                    do:\n"                                                                    \
    "                      - doze: { wait: { milliseconds: 700 } }\n"                              \
    "                      - two: { call: a.two, with: { n: 2 } }\n"                               \
    "                - pay: { call: c.flaky, with: { n: 3 } }\n"                                   \
    "      catch:\n"                                                                               \
    "        retry: { delay: PT0.05S, limit: { attempt: { count: 3 } } }\n"                        \
    "        do: [ { mend: { call: c.mend, with: { n: 4 } } } ]\n"                                 \
    "  - first:\n"                                                                                 \
    "      fork:\n"                                                                                \
    "        compete: true\n"                                                                      \
    "        branches:\n"                                                                          \
    "          - left: { call: b.left, with: { n: 5 } }\n"                                         \
    "          - right: { call: b.right, with: { n: 6 } }\n"                                       \
    "  - last: { call: a.three, with: { n: 7 } }\n"

/* Steps that ask a person; both versions do the same. */
#define ASK                                                                                        \
    "do:\n"                                                                                        \
    "  - pay:\n"                                                                                   \
    "      try:\n"                                                                                 \
    "        - charge: { call: c.flaky, with: { n: '${ .n }' } }\n"                                \
    "        - book: { call: d.book, with: { n: 2 } }\n"                                           \
    "      catch: { retry: { delay: PT0.05S, limit: { attempt: { count: 1 } } "                    \
    "} }\n"                                                                                        \
    "      metadata: { pawl: { onFault: pause } }\n"                                               \
    "  - careful:\n"                                                                               \
    "      try:\n"                                                                                 \
    "        - once:\n"                                                                            \
    "            call: e.pay\n"                                                                    \
    "            with: { n: 3 }\n"                                                                 \
    "            metadata: { pawl: { atMostOnce: true } }\n"                                       \
    "      catch: { errors: { with: { status: 1 } } }\n"                                           \
    "      metadata: { pawl: { onFault: pause } }\n"                                               \
    "  - done: { call: a.three, with: { n: 4 } }\n"
#define SAGA_ASKS(version)                                                                         \
    "document: { dsl: '1.0.3', namespace: " SIM_NAMESPACE ", name: saga-asks, version: '" version  \
    "',\n"                                                                                         \
    "            metadata: { pawl: { defaults: standard, onFault: compensate } } }\n"              \
    "use: { retries: { never: { when: '${ false }', limit: { attempt: { count: 1 } } } } }\n"      \
    "do:\n"                                                                                        \
    "  - reserve:\n"                                                                               \
    "      call: d.reserve\n"                                                                      \
    "      with: { n: '${ .n }' }\n"                                                               \
    "      metadata: { pawl: { " IF_COMPLETED                                                      \
    ", compensate: { call: undo.release, with: { n: 1 }, retry: never } "                          \
    "} "                                                                                           \
    "}\n"                                                                                          \
    "  - charge:\n"                                                                                \
    "      call: d.charge\n"                                                                       \
    "      with: { n: 2 }\n"                                                                       \
    "      metadata: { pawl: { " IF_COMPLETED                                                      \
    ", compensate: { call: undo.refund, with: { n: 2 }, retry: never } } "                         \
    "}\n"                                                                                          \
    "  - ship:\n"                                                                                  \
    "      try: [ { send: { call: d.ship, with: { n: 3 } } } ]\n"                                  \
    "      catch: { errors: { with: { status: 1 } } }\n"                                           \
    "      metadata: { pawl: { onFault: pause } }\n"                                               \
    "  - tell: { call: c.flaky, with: { n: 4 } }\n"

/* Workflows that run others, with something before and after each: one is awaited and tried again,
 * and what it has done is undone with the rest; one has little time; one goes its own way. */
#define FAMILY(version)                                                                            \
    "document: { dsl: '1.0.3', namespace: " SIM_NAMESPACE                                          \
    ", name: saga-family, version: '" version "',\n"                                               \
    "            metadata: { pawl: { defaults: standard, onFault: compensate } } }\n"              \
    "use:\n"                                                                                       \
    "  functions: { ship: { do: [ { send: { call: d.ship, with: { n: '${ .n }' } } } ] } }\n"      \
    "  extensions:\n"                                                                              \
    "    - look:\n"                                                                                \
    "        extend: run\n"                                                                        \
    "        before: [ { before: { call: a.one, with: { n: 2 } } } ]\n"                            \
    "        after: [ { behind: { call: a.two, with: { n: 3 } } } ]\n"                             \
    "do:\n"                                                                                        \
    "  - reserve:\n"                                                                               \
    "      call: d.reserve\n"                                                                      \
    "      with: { n: '${ .n }' }\n"                                                               \
    "      metadata: { pawl: { " IF_COMPLETED                                                      \
    ", compensate: { call: undo.release, with: { n: 1 } } } }\n"                                   \
    "  - trip:\n"                                                                                  \
    "      try:\n"                                                                                 \
    "        - child:\n"                                                                           \
    "            run:\n"                                                                           \
    "              workflow: { namespace: " SIM_NAMESPACE ", name: saga, version: latest,\n"       \
    "                          input: { n: 1 } }\n"                                                \
    "      catch: { retry: { delay: PT0.05S, limit: { attempt: { count: 2 } } } }\n"               \
    "  - quick:\n"                                                                                 \
    "      try:\n"                                                                                 \
    "        - nap:\n"                                                                             \
    "            run: { workflow: { namespace: " SIM_NAMESPACE                                     \
    ", name: nap, version: '1.0.0' } }\n"                                                          \
    "            timeout: { after: PT2S }\n"                                                       \
    "      catch: { as: late }\n"                                                                  \
    "  - beside:\n"                                                                                \
    "      run:\n"                                                                                 \
    "        await: false\n"                                                                       \
    "        workflow: { namespace: " SIM_NAMESPACE ", name: chain, version: latest }\n"           \
    "  - ship: { call: ship, with: { n: 4 } }\n"

/* Steps with priorities, of a type whose limits are declared, and which wait for no breaker. */
#define HASTE(version, limits)                                                                     \
    "document: { dsl: '1.0.3', namespace: " SIM_NAMESPACE ", name: haste, version: '" version      \
    "',\n"                                                                                         \
    "  metadata: { pawl: { defaults: standard, priority: '${ .n % 5 + 1 }', "                      \
    "limits: { h.rate: " limits " } } } }\n"                                                       \
    "do:\n"                                                                                        \
    "  - all:\n"                                                                                   \
    "      for: { in: '[1, 2, 1]' }\n"                                                             \
    "      do:\n"                                                                                  \
    "        - ask:\n"                                                                             \
    "            try:\n"                                                                           \
    "              - rate:\n"                                                                      \
    "                  call: h.rate\n"                                                             \
    "                  with: { n: '${ $item }' }\n"                                                \
    "                  metadata: { pawl: { failFast: true } }\n"                                   \
    "            catch: { do: [ { usual: { call: a.two, with: { n: 2 } } } ] }\n"                  \
    "  - done: { call: a.three, with: { n: 3 }, metadata: { pawl: { priority: 1 } } }\n"

/* Workflows that tell each other news, and wait for some: of all, of those that are like them, and
 * for a word of their own. */
#define HEAR "do: [ { one: { call: a.one, with: { n: '${ 1 | " HEAVY " }' } } } ]\n"
#define PAIR                                                                                       \
    "schedule:\n"                                                                                  \
    "  on:\n"                                                                                      \
    "    all:\n"                                                                                   \
    "      - { with: { type: news }, correlate: { n: { from: .data.n } } }\n"                      \
    "      - { with: { type: news }, correlate: { n: { from: .data.n } } }\n"                      \
    "  read: envelope\n"
#define NEWS(version)                                                                              \
    SIM_STANDARD_HEAD("news", version, "")                                                         \
    "do:\n"                                                                                        \
    "  - tell:\n"                                                                                  \
    "      emit: { event: { with: { type: news, data: { n: '${ .n % 5 }' } } } }\n"                \
    "      metadata: { pawl: { keep: PT5S } }\n"                                                   \
    "      output: { as: $input }\n"                                                               \
    "  - all:\n"                                                                                   \
    "      try:\n"                                                                                 \
    "        - three:\n"                                                                           \
    "            timeout: { after: PT4S }\n"                                                       \
    "            listen: { to: { any: [ { with: { type: news }, correlate: {} } ],\n"              \
    "                            until: length >= 3 } }\n"                                         \
    "            foreach: { do: [ { note: { call: a.one, with: { n: '${ $index | " HEAVY           \
    " }' } } } ] }\n"                                                                              \
    "            output: { as: $input }\n"                                                         \
    "      catch: { as: late }\n"                                                                  \
    "  - like:\n"                                                                                  \
    "      try:\n"                                                                                 \
    "        - one:\n"                                                                             \
    "            timeout: { after: PT3S }\n"                                                       \
    "            listen:\n"                                                                        \
    "              to:\n"                                                                          \
    "                one:\n"                                                                       \
    "                  with: { type: news }\n"                                                     \
    "                  correlate: { n: { from: .data.n, expect: '${ .n % 5 }' } }\n"               \
    "      catch: { as: late }\n"                                                                  \
    "  - inbox:\n"                                                                                 \
    "      call: asyncapi\n"                                                                       \
    "      with:\n"                                                                                \
    "        document: { endpoint: 'https://example.com' }\n"                                      \
    "        channel: news\n"                                                                      \
    "        subscription:\n"                                                                      \
    "          consume: { amount: 2, for: PT1S }\n"                                                \
    "          foreach: { do: [ { read: { call: a.two, with: { n: '${ $index }' } } } ] }\n"       \
    "  - own:\n"                                                                                   \
    "      try:\n"                                                                                 \
    "        - word: { timeout: { after: PT2S }, \n"                                               \
    "                  listen: { to: { one: { with: { type: word }, correlate: {} } } } }\n"       \
    "      catch: { as: late }\n"                                                                  \
    "  - done: { call: a.three, with: { n: 2 } }\n"

/* Effects in branches, in `try` and in children, for an operator who moves, forks and retries. */
#define EFFECT(name, more)                                                                         \
    "{ " name ": { call: " EFFECT_APPLY ", with: { item: 0 },\n"                                   \
    "    metadata: { pawl: { " EFFECT_COMPENSATION more " } } } }"
#define RETRY_ONCE "retry: { delay: PT0.3S, limit: { attempt: { count: 1 } } }"
#define RUN_PART                                                                                   \
    "run: { workflow: { namespace: " SIM_NAMESPACE ", name: " SIM_REPAIRED                         \
    "-part, version: latest } }"
// clang-format off
#define REPAIRED_PART                                                                              \
    "do: [ " EFFECT("pack", "") ",\n"                                                              \
    "  " EFFECT("send", "") " ]\n"
#define REPAIRED                                                                                   \
    "do: [ " EFFECT("open", "") ",\n"                                                              \
    "  { both: { fork: { branches: [\n"                                                            \
    "    { goods: { do: [ " EFFECT("pick", "") ", { ship: { " RUN_PART " } } ] } },\n"             \
    "    { money: { try: [ " EFFECT("hold", ", compensateOn: [completed, unknown]") ",\n"          \
    "                      " EFFECT("pay", "") " ], catch: { " RETRY_ONCE " } } } ] } } },\n"      \
    "  { safe: { try: [ " EFFECT("note", "") ", { extra: { " RUN_PART " } } ],\n"                  \
    "            catch: { " RETRY_ONCE ", do: [ { undo: { call: pawl.compensate } } ] } } },\n"    \
    "  { rest: { wait: PT3S } } ]\n"
/* Each step takes effect, and then something fails. A `catch` swallows what it can. */
#define FRAGILE(name, with, compensation, more)                                                    \
    "  { " name ": { catch: { as: error }, try: [ { step: { call: " EFFECT_APPLY ",\n"             \
    "    with: { item: 0" with " }, metadata: { pawl: { " compensation " } }" more " } } ] } },\n"
#define REVERT(run) "compensate: { call: " EFFECT_REVERT ", with: { run: '${ " run " }' } }"
#define CAPTURES                                                                                   \
    "do: [\n"                                                                                      \
    FRAGILE("output", "", EFFECT_COMPENSATION, ", output: { as: error }")                          \
    FRAGILE("schema", "", EFFECT_COMPENSATION, ", output: { schema: { document: { not: {} } } }")  \
    FRAGILE("export", "", EFFECT_COMPENSATION, ", export: { as: error }")                          \
    FRAGILE("lost", ", undeliverable: true", REVERT("$workflow.id"), "")                           \
    "  { each: { for: { in: [1, 2] }, do: [\n"                                                     \
    "    { step: { call: " EFFECT_APPLY ", with: { item: '${ $item }' },\n"                        \
    "              metadata: { pawl: { " EFFECT_COMPENSATION " } } } },\n"                         \
    "    { " EFFECT_COMMIT_TASK ": { call: pawl.commit } } ] } },\n"                               \
    FRAGILE("needed", ", undeliverable: true", EFFECT_COMPENSATION, "")                            \
    FRAGILE("arguments", "", REVERT("$output.effect + 1"), "")                                     \
    "  { fail: { raise: { error: { type: runtime, status: 500 } } } } ]\n"
// clang-format on

const char *const sim_repaired_tasks[SIM_REPAIRED_TASKS] = {
    "/do/0/open",
    "/do/1/both",
    "/do/1/both/fork/branches/0/goods",
    "/do/1/both/fork/branches/0/goods/do/0/pick",
    "/do/1/both/fork/branches/0/goods/do/1/ship",
    "/do/1/both/fork/branches/1/money",
    "/do/1/both/fork/branches/1/money/try/0/hold",
    "/do/1/both/fork/branches/1/money/try/1/pay",
    "/do/2/safe",
    "/do/2/safe/try/0/note",
    "/do/2/safe/try/1/extra",
    "/do/3/rest"};

const struct sim_definition sim_definitions[] = {
    {"chain",
     HEAD("chain") "input: { from: '" HEAVY "' }\n"
                   "do:\n"
                   "  - one: { call: a.one, with: { n: '${ .n }' } }\n"
                   "  - two: { call: a.two }\n"
                   "  - three: { call: a.three, with: { before: '${ . }' } }\n",
     later_chain, false},
    {"choice",
     HEAD("choice") "do:\n"
                    "  - look: { call: a.one, with: { n: '${ .n }' }, output: { as: "
                    "'${ $workflow.input }' } }\n"
                    "  - which:\n"
                    "      switch:\n"
                    "        - even: { when: '${ .n % 2 == 0 }', then: left }\n"
                    "        - odd: { then: right }\n"
                    "  - left: { call: b.left, with: { n: 1 }, then: last }\n"
                    "  - right: { call: b.right, with: { n: 2 } }\n"
                    "  - last: { call: a.three, with: { n: 3 } }\n",
     later_choice, true},
    {"nap",
     HEAD("nap") "do:\n"
                 "  - before: { call: a.one, with: { n: '${ .n }' } }\n"
                 "  - doze: { wait: { milliseconds: 700 } }\n"
                 "  - between: { call: a.two, with: { n: '${ 2 | " HEAVY " }' } }\n"
                 "  - sleep: { wait: PT4S }\n"
                 "  - after: { call: a.three, with: { n: 3 } }\n",
     later_nap, false},
    {"stubborn",
     HEAD("stubborn") "use:\n"
                      "  retries:\n"
                      "    quick: { delay: { milliseconds: 200 }, backoff: { exponential: {} },\n"
                      "             limit: { attempt: { count: 3 } },\n"
                      "             jitter: { from: { milliseconds: 0 }, to: { milliseconds: 50 } "
                      "} }\n"
                      "do:\n"
                      "  - attempt:\n"
                      "      try:\n"
                      "        - first: { call: c.flaky, with: { n: '${ .n }' } }\n"
                      "        - second: { call: c.flaky, with: { n: 2 } }\n"
                      "      catch:\n"
                      "        retry: quick\n"
                      "        as: error\n"
                      "        do:\n"
                      "          - mend: { call: c.mend, with: { why: '${ $error.type }' } }\n"
                      "  - finish: { call: a.three, with: { n: 3 } }\n",
     later_stubborn, false},
    {"saga",
     "document: { dsl: '1.0.3', namespace: " SIM_NAMESPACE ", name: saga, version: '1.0.0',\n"
     "            metadata: { pawl: { defaults: standard, onFault: compensate } } }\n"
     "do:\n"
     "  - reserve:\n"
     "      call: d.reserve\n"
     "      with: { n: '${ .n }' }\n"
     "      metadata: { pawl: { " IF_COMPLETED
     ", compensate: { call: undo.release, with: { n: 1 } } } }\n"
     "  - charge:\n"
     "      call: d.charge\n"
     "      with: { n: 2 }\n"
     "      metadata: { pawl: { " IF_COMPLETED
     ", compensate: { call: undo.refund, with: { n: 2 } } } }\n"
     "  - book:\n"
     "      call: d.book\n"
     "      with: { n: 3 }\n"
     "      metadata: { pawl: { " IF_COMPLETED
     ", compensate: { call: undo.cancel, with: { n: 3 } } } }\n"
     "  - ship: { call: d.ship, with: { n: 4 } }\n",
     later_saga, false},
    {"mend",
     HEAD("mend") "do:\n"
                  "  - trip:\n"
                  "      try:\n"
                  "        - reserve:\n"
                  "            call: d.reserve\n"
                  "            with: { n: '${ .n }' }\n"
                  "            metadata: { pawl: { " IF_COMPLETED
                  ", compensate: { call: undo.release, with: { n: 1 "
                  "} } } }\n"
                  "        - pay:\n"
                  "            try:\n"
                  "              - charge:\n"
                  "                  call: d.charge\n"
                  "                  with: { n: 2 }\n"
                  "                  metadata: { pawl: { compensate: { call: undo.refund, with: { "
                  "n: 2 } },\n"
                  "                                      compensateOn: [ completed, unknown ] } }\n"
                  "            catch:\n"
                  "              retry: { delay: { milliseconds: 50 }, limit: { attempt: { count: "
                  "1 } } }\n"
                  "        - ship: { call: d.ship, with: { n: 4 } }\n"
                  "      catch:\n"
                  "        retry: { delay: { milliseconds: 100 }, limit: { attempt: { count: 1 } } "
                  "}\n"
                  "        do:\n"
                  "          - undo: { call: pawl.compensate }\n"
                  "          - note: { call: a.two, with: { n: 5 } }\n"
                  "  - last: { call: a.three, with: { n: 6 } }\n",
     later_mend, false},
    {"once",
     HEAD("once") "do:\n"
                  "  - careful:\n"
                  "      try:\n"
                  "        - pay:\n"
                  "            call: e.pay\n"
                  "            with: { n: '${ .n }' }\n"
                  "            metadata: { pawl: { atMostOnce: true } }\n"
                  "      catch:\n"
                  "        do:\n"
                  "          - ask: { call: e.ask, with: { n: 1 } }\n"
                  "  - done: { call: a.three, with: { n: 2 } }\n",
     later_once, false},
    {"hurry",
     HEAD("hurry") "do:\n"
                   "  - limited:\n"
                   "      try:\n"
                   "        - slow: { call: f.slow, with: { n: 1 }, timeout: { after: "
                   "PT2S } }\n"
                   "      catch:\n"
                   "        do:\n"
                   "          - instead: { call: a.two, with: { n: 2 } }\n"
                   "  - done: { call: a.three, with: { n: 3 } }\n",
     later_hurry, false},
    {"rounds",
     HEAD("rounds") "do:\n"
                    "  - empty: { set: '${ [] }' }\n"
                    "  - whole:\n"
                    "      try:\n"
                    "        - boxes:\n"
                    "            for: { each: count, in: '[2, 0, 1]', at: box }\n"
                    "            do:\n"
                    "              - parts:\n"
                    "                  for: { each: part, in: '[range($count)]' }\n"
                    "                  do:\n"
                    "                    - careful:\n"
                    "                        try:\n"
                    "                          - pack:\n"
                    "                              call: g.pack\n"
                    "                              with: { box: '${ $box }', part: '${ $part }' }\n"
                    "                              output: { as: '$input + [[$box, $part]]' }\n"
                    "                        catch:\n"
                    "                          retry: { delay: PT0.05S, limit: { attempt: { count: "
                    "3 } } }\n"
                    "              - seal:\n"
                    "                  call: g.seal\n"
                    "                  with: { box: '${ $box }' }\n"
                    "                  output: { as: '$input + [$box] | " HEAVY "' }\n"
                    "      catch:\n"
                    "        retry: { delay: PT0.1S, limit: { attempt: { count: 2 } } }\n",
     later_rounds, false},
    {"beside", HEAD("beside") "do:\n" BESIDE,
     LATER("beside") "do:\n  - look: { call: a.one, with: { n: 0 } }\n" BESIDE, false},
    {"ask", HEAD("ask") ASK, LATER("ask") ASK, false},
    {"saga-asks", SAGA_ASKS("1.0.0"), SAGA_ASKS("2.0.0"), false},
    {"saga-family", FAMILY("1.0.0"), FAMILY("2.0.0"), false},
    {"haste", HASTE("1.0.0", "{ running: 2, breaker: { failures: 1, wait: 1s } }"),
     HASTE("2.0.0", "{ running: 1, key: .n, each: { breaker: { failures: 1, wait: 1s } } }"),
     false},
    {SIM_REPAIRED, HEAD(SIM_REPAIRED) REPAIRED, LATER(SIM_REPAIRED) REPAIRED, false},
    {SIM_REPAIRED "-part", HEAD(SIM_REPAIRED "-part") REPAIRED_PART,
     LATER(SIM_REPAIRED "-part") REPAIRED_PART, false},
    {"news", NEWS("1.0.0"), NEWS("2.0.0"), false},
    {SIM_HEARD,
     HEAD(SIM_HEARD) "schedule: { on: { one: { with: { type: news } } }, read: envelope }\n" HEAR,
     LATER(SIM_HEARD) "schedule:\n"
                      "  on: { any: [ { with: { type: news } }, { with: { type: olds } } ] }\n"
                      "  read: envelope\n" HEAR,
     false},
    {SIM_PAIRED, HEAD(SIM_PAIRED) PAIR HEAR, LATER(SIM_PAIRED) PAIR HEAR, false},
    {SIM_SCHEDULED,
     HEAD(SIM_SCHEDULED) "schedule: { every: PT2S }\n"
                         "do: [ { one: { call: a.one, with: { n: 1 } } } ]\n",
     LATER(SIM_SCHEDULED) "schedule: { every: PT2S }\n"
                          "do: [ { look: { call: a.two, with: { n: 0 } } },\n"
                          "      { one: { call: a.one, with: { n: 1 } } } ]\n",
     false},
    {SIM_REPAIRED "-late", HEAD(SIM_REPAIRED "-late") CAPTURES,
     LATER(SIM_REPAIRED "-late") CAPTURES, false},
    {SIM_BATCH, sim_batch_source, sim_batch_later, false},
    {SIM_SIGNALLED, sim_signalled_source, sim_signalled_later, false},
};
const size_t sim_definition_count = sizeof sim_definitions / sizeof sim_definitions[0] - 3;
const char sim_rounds_result[] = "[[0,0],[0,1],0,1,[2,0],2]";

const char *const sim_step_types[] = {
    "a.one",     "a.two",    "a.three",      "b.left",      "b.right",     "c.flaky", "c.mend",
    "d.reserve", "d.charge", "d.book",       "d.ship",      "e.pay",       "e.ask",   "f.slow",
    "g.pack",    "g.seal",   "undo.release", "undo.refund", "undo.cancel", "h.rate",  "asyncapi",
};
const size_t sim_step_type_count = sizeof sim_step_types / sizeof sim_step_types[0];

struct bytes sim_task_name(struct bytes task)
{
    const uint8_t *slash = task.size > 0 ? memrchr(task.data, '/', task.size) : NULL;
    return slash == NULL ? task : bytes_of(slash + 1, task.size - (size_t)(slash + 1 - task.data));
}

uint64_t sim_task_wait_us(struct bytes task)
{
    if (bytes_equal(sim_task_name(task), BYTES_LITERAL("doze")))
        return 700000;
    return bytes_equal(sim_task_name(task), BYTES_LITERAL("sleep")) ? 4000000 : 0;
}
