#include "node/replica/requests/undeploys.h"

#include <stdio.h>

#include "node/replica/base/partition.h"

enum { WATCH_US = 10 * 1000 * 1000 }; /* after the last chunk of the scan */

static struct undeploy target_of(const struct version_watch *watch)
{
    return (struct undeploy){.namespace_name = bytes_string(watch->namespace_name),
                             .name = bytes_string(watch->name),
                             .version = bytes_string(watch->version),
                             .operation = watch->operation};
}

/* Returns the position of the watch, or undeploys.count. */
static size_t watch_find(const struct partition *partition, const struct undeploy *target)
{
    const struct undeploys *undeploys = &partition->undeploys;
    for (size_t i = 0; i < undeploys->count; i++) {
        const struct undeploy watched = target_of(&undeploys->watches[i]);
        if (undeploys->watches[i].term == partition->role.term &&
            watched.operation == target->operation &&
            bytes_equal(watched.namespace_name, target->namespace_name) &&
            bytes_equal(watched.name, target->name) &&
            bytes_equal(watched.version, target->version))
            return i;
    }
    return undeploys->count;
}

static void name_copy(char copy_out[NAME_BYTES_MAX + 1], struct bytes name)
{
    snprintf(copy_out, NAME_BYTES_MAX + 1, "%.*s", (int)name.size, (const char *)name.data);
}

static size_t owned_count(const struct undeploys *undeploys, uint64_t owner)
{
    size_t count = 0;
    for (size_t i = 0; i < undeploys->count; i++)
        count += undeploys->watches[i].owner == owner;
    return count;
}

/* Returns a free place. Otherwise the credential with the most watches, counting the new one, loses
 * the one that expires first. */
static struct version_watch *place_take(struct undeploys *undeploys, uint64_t owner)
{
    struct version_watch *taken = &undeploys->watches[0];
    size_t most = 0;
    if (undeploys->count < VERSION_WATCHES_MAX)
        return &undeploys->watches[undeploys->count++];
    for (size_t i = 0; i < undeploys->count; i++) {
        struct version_watch *watch = &undeploys->watches[i];
        const size_t count = owned_count(undeploys, watch->owner) + (watch->owner == owner);
        if (count > most || (count == most && watch->until_us < taken->until_us)) {
            taken = watch;
            most = count;
        }
    }
    return taken;
}

void undeploys_watch(struct partition *partition, const struct undeploy *target, struct bytes key,
                     uint64_t last_index)
{
    const uint64_t owner = key.size > 0 ? be64_get(key.data) : 0;
    struct undeploys *undeploys = &partition->undeploys;
    const size_t at = watch_find(partition, target);
    const bool is_new = at == undeploys->count;
    struct version_watch *watch = is_new ? place_take(undeploys, owner) : &undeploys->watches[at];
    if (is_new) {
        name_copy(watch->namespace_name, target->namespace_name);
        name_copy(watch->name, target->name);
        name_copy(watch->version, target->version);
        watch->owner = owner;
        watch->operation = target->operation;
        watch->term = partition->role.term;
        watch->quiet_after = last_index;
    }
    watch->until_us = partition->replica->now_us + WATCH_US;
}

void undeploys_decided(struct partition *partition, const struct decision *decision, uint64_t index)
{
    struct undeploys *undeploys = &partition->undeploys;
    for (size_t i = undeploys->count; i-- > 0;) {
        struct version_watch *watch = &undeploys->watches[i];
        const struct undeploy target = target_of(watch);
        if (wf_writes_concern_version(decision->writes, decision->write_count, &target))
            watch->quiet_after = index;
        if (watch->until_us <= partition->replica->now_us)
            *watch = undeploys->watches[--undeploys->count];
    }
}

bool undeploys_is_current(const struct partition *partition, const struct undeploy *target)
{
    const size_t at = watch_find(partition, target);
    return at < partition->undeploys.count &&
           partition->undeploys.watches[at].quiet_after <= target->index;
}
