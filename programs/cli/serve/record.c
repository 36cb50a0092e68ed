#include "programs/cli/serve/record.h"

#include <sodium.h>

uint64_t record_digest(struct bytes bytes)
{
    uint8_t hash[crypto_generichash_BYTES_MIN];
    (void)crypto_generichash(hash, sizeof hash, bytes.data, bytes.size, NULL, 0);
    return be64_get(hash) >> 1 | 1; /* a positive integer in a value */
}

/* ---- the stored value ---- */

static uint64_t number_of(struct bytes node)
{
    int64_t number = 0;
    (void)value_integer(node, &number);
    return (uint64_t)number;
}

void record_read(struct bytes answer, struct arena *arena, struct record *record_out)
{
    const struct bytes value = value_member(answer, "value"), rules = value_member(value, "rules");
    struct record *record = record_out;
    struct bytes element;
    size_t former_count = 0, machine_count = 0;
    *record = (struct record){.version = number_of(value_member(answer, "version")),
                              .revision = number_of(value_member(value, "revision")),
                              .turn_holder = number_of(value_member(value, "turn")),
                              .turn_until_ms = number_of(value_member(value, "turnUntil")),
                              .broken_part = number_of(value_member(value, "brokenPart")),
                              .broken_revision = number_of(value_member(value, "brokenBy")),
                              .file_store = number_of(value_member(value, "files")),
                              .has_bucket = value_map_is_true(value, BYTES_LITERAL("bucket"))};

    EACH_ELEMENT (element, value_member(value, "former"))
        if (former_count < FORMER_REVISIONS_MAX)
            record->former[former_count++] = number_of(element);
    EACH_ELEMENT (element, value_member(value, "machines"))
        if (machine_count < RECORDED_MACHINES_MAX)
            record->machines[machine_count++] = (struct recorded_machine){
                number_of(value_member(element, "name")), number_of(value_member(element, "by"))};

    record->rules = arena_array(arena, node_elements_of(rules).left + 1, sizeof *record->rules);
    memory_require(record->rules != NULL);
    EACH_ELEMENT (element, rules)
        record->rules[record->rule_count++] = (struct recorded_rule){
            number_of(value_member(element, "key")), number_of(value_member(element, "is")),
            number_of(value_member(element, "by")), number_of(value_member(element, "periods"))};
}

void record_write(const struct record *record, struct buffer *out)
{
    pack_map(out, 10);
    pack_text(out, "bucket");
    pack_bool(out, record->has_bucket);
    pack_pair_unsigned(out, "files", record->file_store);
    pack_pair_unsigned(out, "revision", record->revision);
    pack_pair_unsigned(out, "turn", record->turn_holder);
    pack_pair_unsigned(out, "turnUntil", record->turn_until_ms);
    pack_pair_unsigned(out, "brokenPart", record->broken_part);
    pack_pair_unsigned(out, "brokenBy", record->broken_revision);

    pack_text(out, "former");
    pack_array(out, FORMER_REVISIONS_MAX);
    for (size_t i = 0; i < FORMER_REVISIONS_MAX; i++)
        pack_integer(out, (int64_t)record->former[i]);

    pack_text(out, "machines");
    pack_array(out, RECORDED_MACHINES_MAX);
    for (size_t i = 0; i < RECORDED_MACHINES_MAX; i++) {
        pack_map(out, 2);
        pack_pair_unsigned(out, "name", record->machines[i].name);
        pack_pair_unsigned(out, "by", record->machines[i].revision);
    }

    pack_text(out, "rules");
    pack_array(out, (uint32_t)record->rule_count);
    for (size_t i = 0; i < record->rule_count; i++) {
        pack_map(out, 4);
        pack_pair_unsigned(out, "key", record->rules[i].key);
        pack_pair_unsigned(out, "is", record->rules[i].value);
        pack_pair_unsigned(out, "by", record->rules[i].revision);
        pack_pair_unsigned(out, "periods", record->rules[i].periods);
    }
    memory_require(!out->is_failed);
}

/* ---- revisions ---- */

/* Returns the machine's place or, for an unknown machine, the last place. */
static size_t machine_place(const struct record *record, uint64_t name)
{
    size_t place = 0;
    while (place < RECORDED_MACHINES_MAX - 1 && record->machines[place].name != name)
        place++;
    return place;
}

static uint64_t machine_revision(const struct record *record, const char *machine)
{
    const uint64_t name = record_digest(bytes_string(machine));
    const struct recorded_machine *known = &record->machines[machine_place(record, name)];
    return known->name == name ? known->revision : 0;
}

static bool is_former(const struct record *record, uint64_t revision)
{
    for (size_t i = 0; i < FORMER_REVISIONS_MAX; i++)
        if (record->former[i] == revision)
            return true;
    return false;
}

/* `replaced` is what the machine had before `revision`. */
static bool is_newer(const struct record *record, const struct config *config, uint64_t revision,
                     uint64_t replaced, bool is_reload)
{
    const bool follows = replaced == record->revision;
    size_t holder_count = 0, current_count = 0;
    for (size_t i = 0; i < config->node_count; i++) {
        const uint64_t held = machine_revision(record, config->nodes[i].name);
        holder_count += held == revision;
        current_count += held == record->revision;
    }

    /* A machine may have been restored from an old image, so its start proves no rollback. */
    if (is_former(record, revision))
        return (follows && is_reload) || holder_count == config->node_count;
    /* The majority is for the case that the only machine with the revision in force is gone.
     * After a promotion, the file names none that has it, and its machines have yet to join. */
    return follows || current_count == 0 || holder_count > config->node_count / 2;
}

bool record_offer(struct record *record, const struct config *config, const char *machine,
                  uint64_t reloaded_from)
{
    const uint64_t revision = record_digest(config->document.root);
    const uint64_t name = record_digest(bytes_string(machine));
    const uint64_t recorded = machine_revision(record, machine);
    if (recorded == revision)
        return false;

    /* A machine that started before the cluster could keep a record may not be in it yet. */
    const uint64_t replaced = recorded != 0 ? recorded : reloaded_from;
    const bool is_reload = reloaded_from != 0;

    memmove(record->machines + 1, record->machines,
            machine_place(record, name) * sizeof *record->machines);
    record->machines[0] = (struct recorded_machine){name, revision};

    if (revision != record->revision && is_newer(record, config, revision, replaced, is_reload)) {
        memmove(record->former + 1, record->former, sizeof record->former - sizeof *record->former);
        record->former[0] = record->revision;
        record->revision = revision;
    }
    return true;
}

const struct recorded_rule *record_find_rule(const struct record *record, uint64_t key)
{
    for (size_t i = 0; i < record->rule_count; i++)
        if (record->rules[i].key == key)
            return &record->rules[i];
    return NULL;
}
