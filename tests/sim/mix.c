#include "tests/sim/mix.h"

enum { WORKLOAD_PPM = 350000, EXPENSIVE_PPM = 40000, UPGRADE_PPM = 250000 };

static const struct {
    const char *name;
    unsigned needs;
} workloads[] = {
#define WORKLOAD_ROW(member, name, needs) {name, needs},
    WORKLOADS(WORKLOAD_ROW)
#undef WORKLOAD_ROW
};
_Static_assert(WORKLOAD_COUNT <= 32, "a set of workloads has 32 bits");

const char *mix_name(int workload)
{
    return workloads[workload].name;
}

bool mix_force(struct mix *mix, const char *name, bool is_on)
{
    uint32_t named = 0;
    for (int i = 0; i < WORKLOAD_COUNT; i++)
        if (strcmp(name, "all") == 0 || strcmp(name, workloads[i].name) == 0)
            named |= 1u << i;
    mix->with = is_on ? mix->with | named : mix->with & ~named;
    mix->without = is_on ? mix->without & ~named : mix->without | named;
    return named != 0;
}

uint32_t mix_needing(unsigned needs)
{
    uint32_t set = 0;
    for (int i = 0; i < WORKLOAD_COUNT; i++)
        if ((workloads[i].needs & needs) != 0)
            set |= 1u << i;
    return set;
}

static bool is_drawn(const struct random *root, const char *name, uint32_t per_million)
{
    struct random random = random_fork_named(root, bytes_string(name));
    return random_chance(&random, per_million);
}

uint32_t mix_draw(const struct mix *mix, const struct random *root, bool is_restored)
{
    uint32_t set = 0;
    for (int i = 0; i < WORKLOAD_COUNT; i++)
        if (is_drawn(root, workloads[i].name,
                     (workloads[i].needs & NEEDS_TIME) != 0 ? EXPENSIVE_PPM : WORKLOAD_PPM))
            set |= 1u << i;
    if (is_restored)
        set &= ~mix_needing(NEEDS_ONE_LOG);
    /* Without this, nearly every run would have a workload that rules out a rolling upgrade. */
    if (is_drawn(root, "upgrade", UPGRADE_PPM))
        set &= ~mix_needing(NEEDS_NEW_NODES | NEEDS_MENDER);
    return (set & ~mix->without) | mix->with;
}
