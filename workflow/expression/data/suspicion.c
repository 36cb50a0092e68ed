#include "workflow/expression/data/suspicion.h"

/* Returns NULL if there is no memory, which the evaluation is then about to find too. */
static struct suspicions *suspicions_of(struct work *work)
{
    if (work->suspicions == NULL)
        work->suspicions = ARENA_NEW(work->arena, struct suspicions);
    return work->suspicions;
}

struct datum null_marked(struct work *work)
{
    if (work->checked == 0)
        return datum_null();

    work->has_traced_null = true;
    return (struct datum){.kind = DATUM_NULL, .size = work->checked << 1 | 1};
}

/* Returns ABSENCES_KEPT if the node has no entry. */
static size_t absence_place(const struct suspicions *suspicions, const struct node *node)
{
    size_t place = 0;
    while (place < ABSENCES_KEPT && suspicions->absences[place].node != node)
        place++;
    return place;
}

struct datum null_absent(struct work *work, struct absence absence)
{
    if (work->checked == 0)
        return datum_null();
    if (datum_is_absent(work, absence.target) || datum_is_marked(work, absence.target))
        return absence.target; /* the first missing member of a path is the one to blame */

    struct suspicions *suspicions = suspicions_of(work);
    if (suspicions != NULL) {
        size_t place = absence_place(suspicions, absence.node);
        if (place == ABSENCES_KEPT)
            place = suspicions->absence_count++ % ABSENCES_KEPT;
        suspicions->absences[place] = absence;
    }

    work->has_traced_null = true;
    return (struct datum){.kind = DATUM_NULL, .size = work->checked << 1, .path = absence.node};
}

const struct absence *absence_find(const struct work *work, const struct node *node)
{
    const size_t place =
        work->suspicions != NULL ? absence_place(work->suspicions, node) : ABSENCES_KEPT;

    return place < ABSENCES_KEPT ? &work->suspicions->absences[place] : NULL;
}

static void suspicion_add(struct work *work, struct suspicion suspicion)
{
    struct suspicions *suspicions = suspicions_of(work);
    if (suspicions == NULL)
        return;

    struct suspicion **last = &suspicions->first;
    for (size_t count = 1; *last != NULL; last = &(*last)->next, count++)
        if (((*last)->check == suspicion.check && (*last)->node == suspicion.node) ||
            count == SUSPICIONS_MAX)
            return;

    *last = ARENA_NEW(work->arena, struct suspicion);
    if (*last != NULL)
        **last = suspicion;
}

static void operand_add(struct work *work, struct datum operand)
{
    if (!datum_is_absent(work, operand))
        return;

    /* Later lookups may replace the entry that explains the operand. */
    const struct absence *found = absence_find(work, operand.path);
    const struct absence absence = found != NULL ? *found : (struct absence){.node = operand.path};
    suspicion_add(work, (struct suspicion){.node = operand.path,
                                           .check = DOUBT_MISSING_OPERAND,
                                           .operand = absence});
}

void suspicion_note(struct work *work, enum doubt_check check, struct suspicion suspicion)
{
    suspicion.check = check;

    if (check == DOUBT_MISSING_OPERAND) {
        operand_add(work, suspicion.left);
        operand_add(work, suspicion.right);
    } else if (work->checked != 0) {
        suspicion_add(work, suspicion);
    }
}
