#include "programs/common/vocabulary/hints.h"

#include <string.h>

static const char map[] = "--map OLD=NEW maps a task to its replacement";
static const char input[] = "pass the input with --input";
static const char unblock[] = "pawl cluster unblock lifts the block";
static const char members[] = "pawl cluster status lists the members";
static const char token[] = "pawl cluster token create prints a new join token";
static const char resume[] = "pawl limit resume TYPE [KEY] ends the pause";
static const char connector[] = "start one with pawl connect TYPE -n NAMESPACE";

/* The first row whose fragment is in the message applies. */
static const struct {
    const char *fragment, *hint;
} hints[] = {
    {"the cluster version stays at",
     "to finish the upgrade, run these nodes with the new release and without max-cluster-version, "
     "or remove them; no node can be downgraded afterwards"},
    {"to lift the quarantine",
     "pawl wf retry lifts the quarantine; pawl wf terminate ends the run"},
    {"accept the repetition", "--repeat accepts that the work may be done twice"},
    {"several tasks; specify one", "select the task with --task"},
    {"map it to its replacement", map},
    {"map it to another task", map},
    {": specify the input", input},
    {"set the missing data", "use pawl wf set with --variables or --input"},
    {"specify the input to continue with", input},
    {"with the correct input", "use pawl wf move --to TASK --input JSON"},
    {"specify variables or an input", "pass --variables or --input"},
    {"missing the step to fork from", "pass --from STEP"},
    {"give the fork its own workflow ID", "pass --id ID"},
    {"choose an earlier step, or move the run", "pass --from STEP, or use pawl wf move"},
    {"is not an incident cause", "pawl incident ls lists the causes"},
    {"an open incident blocks", "pawl incident ls lists it; pawl incident resolve resolves it"},
    {"explain that run for details", "pawl wf why accepts the ID of that run"},
    {" (task ", "pawl wf skip and pawl wf retry take the task as --task TASK"},
    {"move with a new input", "use pawl wf move ID --to TASK --input JSON"},
    {"; start a connector", connector},
    {"until the limit is resumed", resume},
    {"resume the limit", resume},
    {"until they are removed", "pawl limit rm TYPE removes them"},
    {"until an operator unblocks the cluster", unblock},
    {"deploy with the command line", "pawl def deploy embeds functions"},
    {"or lint the definition", "pawl def lint checks a definition"},
    {"create one token per node", token},
    {"belongs only to join tokens", token},
    {"there is no member", members},
    {"no other member is named", members},
    {"members; remove one first", "use pawl cluster remove NODE"},
    {"join more nodes", "add a node with pawl cluster join TOKEN, or use pawl cluster voters N"},
    {"lower the number of voters to", "pass --voters N"},
    {"raise the number of voters to", "use pawl cluster voters N"},
    {"shorten the retention period", "pawl retention set changes the period"},
    {"Specify which nodes to remove", "use pawl cluster remove NODE... --voters N"},
    {"the cluster status shows", "run pawl cluster status"},
    {"cannot be the leader until the node is resumed", "pawl node resume NODE ends the drain"},
    {"skip unwanted signals", "this limit is fixed; pawl wf why lists the types, and pawl wf skip "
                              "ID --signals TYPE discards one"},
    {"bytes of unconsumed signals",
     "this limit is fixed; pawl wf why shows what the run is waiting for"},
    {"has exceeded a quota",
     "pawl quota show prints the usage; reduce it, or ask an administrator to raise the quota"},
    {"does not have the required permission", "pawl auth whoami lists your permissions"},
    {"this task excludes you",
     "the task's 'except' names you; pawl task ls --all lists its candidates"},
    {"you have no open task with", "pawl task ls lists the IDs of your tasks"},
    {"recover from a remaining node", "use pawl offline check, then pawl offline recover"},
};

const char *hint_for(struct bytes message)
{
    for (size_t i = 0; i < sizeof hints / sizeof hints[0] && message.size > 0; i++)
        if (memmem(message.data, message.size, hints[i].fragment, strlen(hints[i].fragment)))
            return hints[i].hint;
    return NULL;
}
