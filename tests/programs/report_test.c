/* What many nodes say of themselves, as a person reads it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>

#include <cmocka.h>

#include "programs/common/admin/report.h"
#include "proto/text/json.h"

enum { NODES_MAX = 5, TEXT_BYTES = 4096 };

/* Members are n1, n2, ... with these roles, one letter each: voter, learner, arriving, leaving,
 * match (a voter that the leader says to have 4990 entries), stalled (a
 * voter that the leader says to be). */
static void members_write(const char *roles, char *text, size_t size)
{
    size_t at = (size_t)snprintf(text, size, "\"members\":[");
    for (size_t i = 0; roles[i] != '\0'; i++)
        at += (size_t)snprintf(text + at, size - at,
                               "%s{\"node\":%zu,\"name\":\"n%zu\",\"role\":\"%s\",%s"
                               "\"peerAddress\":\"h%zu:1\",\"clientAddress\":\"h%zu:2\"}",
                               i > 0 ? "," : "", i + 1, i + 1,
                               roles[i] == 'v'   ? "voter"
                               : roles[i] == 'a' ? "arriving"
                               : roles[i] == 'g' ? "leaving"
                               : roles[i] == 'm' ? "voter"
                               : roles[i] == 's' ? "voter"
                                                 : "learner",
                               roles[i] == 'm'   ? "\"matchIndex\":4990,"
                               : roles[i] == 's' ? "\"stalled\":true,"
                                                 : "",
                               i + 1, i + 1);
    snprintf(text + at, size - at, "]");
}

#define VERSIONS(current, max)                                                                     \
    "\"clusterVersion\":" #current ",\"supportedClusterVersion\":12,\"maxClusterVersion\":" #max
#define PARTS(state)       "\"parts\":[{\"name\":\"sso\",\"state\":\"" state "\",\"restarts\":1}]"
#define RECOVERING(cause)  "\"voteWithheld\":true,\"recoveryCause\":\"" cause "\""
#define NEEDS_LEADER       ",\"needsLeader\":true"
#define CORRUPT            RECOVERING("lost-data") NEEDS_LEADER ",\"quarantinedBecause\":\"gone\""
#define LOG(term, index)   "\"lastTerm\":" #term ",\"lastIndex\":" #index
#define HOLD(name, reason) "{\"name\":\"" name "\",\"reason\":\"" reason "\"}"

static const struct report_row {
    const char *what;
    const char *roles;
    const char *says[NODES_MAX]; /* of each node what differs from the usual; NULL: no answer */
    const char *common;          /* of all */
    const char *wanted[5];       /* parts of the report */
} rows[] = {
    {"all is well",
     "vvv",
     {"\"role\":\"leader\"", "\"uptimeMs\":9", "\"uptimeMs\":99"},
     "\"formed\":true,\"votersWanted\":3",
     {"\"leader\":\"n1\"", "\"survives\":1", "\"restartNext\":\"n3\"", "\"problems\":[]"}},
    {"an old leader, a setting and a stopped learner hold the version",
     "vvvl",
     {"\"role\":\"leader\"", VERSIONS(11, 11), VERSIONS(11, 12), NULL},
     "\"formed\":true,\"votersWanted\":3",
     {"\"clusterVersion\":11",
      "[" HOLD("n1", "older-release") "," HOLD("n2", "setting") "," HOLD("n4", "unreachable") "]"}},
    {"only the leader still holds the version",
     "vvv",
     {"\"role\":\"leader\"," VERSIONS(11, 11), VERSIONS(11, 12), VERSIONS(11, 12)},
     "\"formed\":true,\"votersWanted\":3",
     {"\"restartNext\":\"n1\""}},
    {"a follower that holds the version comes before the leader and an older process",
     "vvv",
     {"\"role\":\"leader\"," VERSIONS(11, 11), "\"uptimeMs\":9," VERSIONS(11, 12),
      VERSIONS(11, 11)},
     "\"formed\":true,\"votersWanted\":3",
     {"\"restartNext\":\"n3\""}},
    {"the setting comes too late",
     "vvv",
     {"\"role\":\"leader\"," VERSIONS(12, 12), VERSIONS(12, 11), NULL},
     "\"formed\":true,\"votersWanted\":3",
     {"\"clusterVersion\":12,\"versionHeldBy\":[]", "n2 sets max-cluster-version to 11, but"}},
    {"parts fail",
     "vvv",
     {"\"role\":\"leader\"," PARTS("ready"), PARTS("down"), PARTS("not-ready")},
     "\"formed\":true,\"votersWanted\":3",
     {"\"problems\":[\"sso on n2 is down", "sso on n3 is not ready", PARTS("ready")}},
    {"a file differs",
     "vvv",
     {"\"role\":\"leader\"", "\"parts\":[{\"name\":\"pawl.yaml\",\"state\":\"not-ready\"}]", ""},
     "\"formed\":true,\"votersWanted\":3",
     {"\"problems\":[\"the pawl.yaml of n2 is not the revision"}},
    {"a file names its node differently",
     "vvv",
     {"\"role\":\"leader\",\"name\":\"alone\"", "\"name\":\"n2\"," PARTS("ready"),
      "\"name\":\"n3.example\"," PARTS("ready")},
     "\"formed\":true,\"votersWanted\":3",
     {"\"problems\":[\"the member n3 has the name n3.example in its pawl.yaml"}},
    {"parts wait for a leader",
     "vvv",
     {PARTS("not-ready"), PARTS("down"), ""},
     "\"formed\":true,\"votersWanted\":3",
     {"\"problems\":[\"sso on n2 is down"}},
    {"one disk is filling up",
     "vvv",
     {"\"role\":\"leader\"", "\"daysUntilFull\":7", "\"daysUntilFull\":6"},
     "\"formed\":true,\"votersWanted\":3",
     {"\"problems\":[\"the disk of n3 will be full within 7 days", "\"daysUntilFull\":7"}},
    {"only the restored node votes",
     "vll",
     {"\"role\":\"leader\"", "", ""},
     "\"formed\":true,\"votersWanted\":1,\"intendedVoters\":3",
     {"1 of 3 intended voters; raise the number of voters to 3"}},
    {"one is down",
     "vvv",
     {"\"role\":\"leader\"", NULL, ""},
     "\"formed\":true,\"votersWanted\":3",
     {"\"survives\":0", "\"restartNext\":null", "n2 does not answer at h2:2", "\"up\":false"}},
    {"one of five is down",
     "vvvvv",
     {"\"role\":\"leader\"", NULL, "", "", ""},
     "\"formed\":true,\"votersWanted\":5",
     {"\"survives\":1", "\"restartNext\":\"n3\""}},
    {"one has to catch up",
     "vvv",
     {"\"role\":\"leader\",\"commitIndex\":5000,\"syncedIndex\":5000", "", "\"voteWithheld\":true"},
     "\"formed\":true,\"votersWanted\":3",
     {"\"survives\":0", "n2 is 4990 entries behind", "n3 lost data", "\"behind\":4990"}},
    {"under load the leader knows best who is level",
     "vmm",
     {"\"role\":\"leader\",\"commitIndex\":5000,\"syncedIndex\":5000", "", ""},
     "\"formed\":true,\"votersWanted\":3",
     {"\"survives\":1", "\"restartNext\":\"n2\"", "\"behind\":10", "\"problems\":[]"}},
    {"one has a damaged store",
     "vvv",
     {"\"role\":\"leader\"", "", "\"quarantinedBecause\":\"a row is gone\""},
     "\"formed\":true,\"votersWanted\":3",
     {"\"survives\":0", "n3 has a corrupt store and cannot be the leader: a row is gone"}},
    {"two nodes have different rows",
     "vv",
     {"\"role\":\"leader\",\"rowsDisputed\":\"its table 3 is not that of node 2\"", ""},
     "\"formed\":true,\"votersWanted\":2",
     {"n1 has data that differs from another node: its table 3 is not that of node 2"}},
    {"nobody leads",
     "vvv",
     {"\"waitingFor\":\"a quorum\"", NULL, NULL},
     "\"formed\":true,\"votersWanted\":3",
     {"\"leader\":null", "\"survives\":0", "n1 waits for a quorum", "there is no leader"}},
    {"a majority's votes are withheld",
     "vvv",
     {"\"voteWithheld\":true", "\"waitingFor\":\"an election\"", "\"voteWithheld\":true"},
     "\"formed\":true,\"votersWanted\":3",
     {"there is no leader", "2 of 3 voters are permanently lost", "recover from a remaining node"}},
    {"two have moved, and the third only has to be started",
     "vvv",
     {NULL, RECOVERING("moved"), RECOVERING("moved")},
     "\"formed\":true,\"votersWanted\":3",
     {"n2 has a new address", "cannot process requests\"]"}},
    {"two nodes of an older release have moved",
     "vvv",
     {NULL, "", ""},
     "\"formed\":true,\"votersWanted\":3,\"voteWithheld\":true,"
     "\"waitingFor\":\"a quorum; it is non-voting until all reach it at its new address\"",
     {"cannot process requests\"]"}},
    {"two are rolled back, and the third only has to be started",
     "vvv",
     {NULL, RECOVERING("rolled-back"), RECOVERING("rolled-back")},
     "\"formed\":true,\"votersWanted\":3",
     {"n3 was started from an older copy", "start n1 with its data", "from a remaining node\"]"}},
    {"one is rolled back, and one is down",
     "vvv",
     {"", RECOVERING("rolled-back"), NULL},
     "\"formed\":true,\"votersWanted\":3",
     {"because n2 was started from an older copy and cannot vote; start n3 with its data",
      "only if that data is lost, stop all nodes, then recover from n1\"]"}},
    {"a recovery starts from the most recent log",
     "vvvvv",
     {LOG(2, 40), LOG(2, 50), RECOVERING("lost-data") NEEDS_LEADER, NULL, NULL},
     "\"formed\":true,\"votersWanted\":5",
     {"n3 lost data and cannot vote; start n4, n5 with their data", "recover from n2\"]"}},
    {"enough voters run beside a rolled-back one",
     "vvvvv",
     {"", "", "", RECOVERING("rolled-back"), NULL},
     "\"formed\":true,\"votersWanted\":5",
     {"cannot process requests\"]"}},
    {"two are rolled back, and no node has what they have lost",
     "vvv",
     {"", RECOVERING("rolled-back") NEEDS_LEADER, RECOVERING("rolled-back") NEEDS_LEADER},
     "\"formed\":true,\"votersWanted\":3",
     {"2 of 3 voters are permanently lost"}},
    {"all have moved, and the most recent log has lost its store",
     "vvv",
     {LOG(2, 50) "," CORRUPT, LOG(2, 40) ",\"awaitedNode\":1", LOG(1, 60) ",\"awaitedNode\":1"},
     "\"formed\":true,\"votersWanted\":3",
     {"n1 has a corrupt store", "n1 has the most recent log but a corrupt store", "quorum-lost"}},
    {"an intact node has the same log as the corrupt one",
     "vvv",
     {LOG(2, 50) "," CORRUPT, LOG(2, 50), LOG(1, 60) ",\"awaitedNode\":1"},
     "\"formed\":true,\"votersWanted\":3",
     {"cannot process requests\"]"}},
    {"a follower that accepts no entries does not count, however little it is behind",
     "vvv",
     {"\"role\":\"leader\"", "", "\"stalled\":true"},
     "\"formed\":true,\"votersWanted\":3",
     {"\"survives\":0", "\"restartNext\":null", "n3 accepts no entries", "node-stalled"}},
    {"nor does one of which only the leader knows that",
     "vvs",
     {"\"role\":\"leader\"", "", ""},
     "\"formed\":true,\"votersWanted\":3",
     {"\"survives\":0", "\"restartNext\":null", "n3 accepts no entries"}},
    {"it is not formed",
     "vl",
     {"\"role\":\"leader\"", ""},
     "\"formed\":false,\"votersWanted\":3",
     {"1 of 3 voters; the cluster accepts no work", "join more nodes", "\"role\":\"learner\""}},
    {"voters change: both majorities count",
     "vgga",
     {"\"role\":\"leader\"", NULL, "", ""},
     "\"formed\":true,\"votersWanted\":3",
     {"\"survives\":0", "\"restartNext\":null", "membership change is in progress"}},
    {"one is drained, another one's disk does not work",
     "vvv",
     {"\"role\":\"leader\"", "\"drained\":true,\"unfitToLead\":\"it is drained\"",
      "\"unfitToLead\":\"its disk is full\",\"uptimeMs\":9"},
     "\"formed\":true,\"votersWanted\":3",
     {"\"restartNext\":\"n2\"", "n2 is drained and cannot be the leader",
      "n3 is unfit to be the leader: its disk is full"}},
    {"a restarted node counts only once it can lead",
     "vvv",
     {"\"role\":\"leader\"", "", "\"verifyingStore\":true"},
     "\"formed\":true,\"votersWanted\":3",
     {"\"survives\":0", "\"restartNext\":null", "n3 has just started"}},
    {"all but the leader are of the new release",
     "vvv",
     {"\"role\":\"leader\",\"version\":\"1\"", "\"version\":\"2\"", "\"version\":\"2\""},
     "\"formed\":true,\"votersWanted\":3",
     {"\"restartNext\":\"n1\""}},
    {"releases are numbers between dots",
     "vvv",
     {"\"role\":\"leader\",\"version\":\"0.10.0\"", "\"version\":\"0.10.0\"",
      "\"version\":\"0.9.1\""},
     "\"formed\":true,\"votersWanted\":3",
     {"\"restartNext\":\"n3\""}},
    {"who was just restarted has not heard the leader yet",
     "vvv",
     {"\"role\":\"leader\"", "", "\"waitingFor\":\"a quorum\""},
     "\"formed\":true,\"votersWanted\":3",
     {"\"survives\":0", "\"restartNext\":null", "n3 waits for a quorum"}},
    {"a leader of an older term is wrong",
     "vvv",
     {"\"role\":\"leader\",\"term\":3", "\"role\":\"leader\",\"term\":4", ""},
     "\"formed\":true,\"votersWanted\":3",
     {"\"leader\":\"n2\""}},
};

static void status_write(const struct report_row *row, size_t at, struct buffer *out)
{
    char members[TEXT_BYTES], text[2 * TEXT_BYTES];
    const char *own = row->says[at];
    members_write(row->roles, members, sizeof members);
    snprintf(text, sizeof text, "{%s%s%s%s\"node\":%zu,\"cluster\":\"c\",%s,%s}", own,
             own[0] != '\0' ? "," : "",
             strstr(own, "\"role\"") == NULL ? "\"role\":\"follower\"," : "",
             strstr(own, "commitIndex") == NULL ? "\"commitIndex\":10,\"syncedIndex\":10," : "",
             at + 1, row->common, members);
    if (json_read(bytes_string(text), NULL, out, NULL) != PAWL_OK)
        fail_msg("%s: %s", row->what, text);
}

static void check(const struct report_row *row)
{
    struct buffer statuses[NODES_MAX] = {{0}}, report = {0}, json = {0};
    struct bytes views[NODES_MAX];
    size_t count = 0;
    for (size_t i = 0; row->roles[i] != '\0'; i++)
        if (row->says[i] != NULL) {
            status_write(row, i, &statuses[count]);
            views[count] = buffer_bytes(&statuses[count]);
            count++;
        }
    cluster_report(views, count, &report);
    json_write(buffer_bytes(&report), JSON_COMPACT, &json);
    buffer_append(&json, "", 1);
    for (size_t i = 0; i < 5 && row->wanted[i] != NULL; i++)
        if (strstr((const char *)json.data, row->wanted[i]) == NULL)
            fail_msg("%s: no %s in %s", row->what, row->wanted[i], (const char *)json.data);
    for (size_t i = 0; i < NODES_MAX; i++)
        buffer_done(&statuses[i]);
    buffer_done(&report);
    buffer_done(&json);
}

static void test_report_says_what_a_person_asks(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
        check(&rows[i]);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_report_says_what_a_person_asks)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
