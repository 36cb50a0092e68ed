#include "workflow/rows/overflow/undo_pages.h"

#include <assert.h>
#include <string.h>

#include "workflow/rows/mutant.h"

enum {
    PAGE_UNDOS = 256,
    KEPT_UNDOS = 64, /* the newest stay in the header, where the scopes of a loop find them */
};

struct undo_page_row {
    struct list undos; /* struct pending_undo, ascending */
};

static const struct field page_row_fields[] = {
    FIELD(struct undo_page_row, undos, 1, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_pending_undo),
};
static const struct schema schema_undo_page_row =
    SCHEMA("undo-page-row", struct undo_page_row, page_row_fields);

struct bytes key_undo_page(struct arena *arena, struct id128 run, uint32_t number)
{
    static const char tag[] = {'u', 'n', 'd', 'o'};
    const size_t size = sizeof run + sizeof tag + sizeof number;
    uint8_t *key = arena_room(arena, size);
    if (key == nullptr)
        return bytes_of(nullptr, 0);

    memcpy(key, run.byte, sizeof run);
    memcpy(key + sizeof run, tag, sizeof tag);
    be32_put(key + sizeof run + sizeof tag, number);
    return bytes_of(key, size);
}

/* ---- ranges ---- */

static size_t digit_count(struct bytes text, size_t at)
{
    size_t end = at;
    while (end < text.size && text.data[end] >= '0' && text.data[end] <= '9')
        end++;
    return end - at;
}

/* Any order would be correct. In this one, numbers count by their value, so that the visits of a
 * loop ascend, and a new one is in the range of no page. */
static int visit_compare(struct bytes one, struct bytes other)
{
    for (size_t at = 0; at < one.size && at < other.size; at++) {
        const size_t digits = digit_count(one, at), other_digits = digit_count(other, at);
        if (digits > 0 && other_digits > 0 && digits != other_digits)
            return digits < other_digits ? -1 : 1;
        if (one.data[at] != other.data[at])
            return one.data[at] < other.data[at] ? -1 : 1;
    }
    return (one.size > other.size) - (one.size < other.size);
}

/* The visit of a child's compensation is a UUID. */
static bool is_of_child(struct bytes visit)
{
    return visit.size == 36 && visit.data[8] == '-';
}

static void numbers_extend(struct number_range *range, uint32_t number)
{
    if (range->max == 0 || number < range->min)
        range->min = number;
    if (number > range->max)
        range->max = number;
}

static void texts_extend(struct text_range *range, struct bytes text, bool is_first,
                         int (*compare)(struct bytes, struct bytes))
{
    if (is_first || compare(text, range->min) < 0)
        range->min = text;
    if (is_first || compare(text, range->max) > 0)
        range->max = text;
}

static void page_describe(struct undo_page *page, struct list entries)
{
    const struct pending_undo *undos = entries.elements;
    size_t child_count = 0;
    *page = (struct undo_page){
        .numbers = page->numbers, .count = (uint32_t)entries.count, .is_merged = true};

    for (size_t i = 0; i < entries.count; i++) {
        page->inherited_count += undos[i].is_inherited;
        numbers_extend(&page->tasks, undos[i].task);
        if (!undos[i].precedes_commit)
            numbers_extend(&page->unmarked_tasks, undos[i].task);

        texts_extend(&page->items, undos[i].item, i == 0, bytes_compare);
        if (is_of_child(undos[i].visit))
            texts_extend(&page->children, undos[i].visit, child_count++ == 0, bytes_compare);
        else
            texts_extend(&page->visits, undos[i].visit, i == child_count, visit_compare);
    }
}

static bool overlaps(struct number_range wanted, struct number_range range)
{
    return wanted.max == 0 ||
           (range.max != 0 && wanted.min <= range.max && range.min <= wanted.max);
}

static bool may_have_visit(const struct undo_page *page, struct bytes visit)
{
    if (is_of_child(visit))
        return bytes_compare(page->children.min, visit) <= 0 &&
               bytes_compare(visit, page->children.max) <= 0;
    return visit_compare(page->visits.min, visit) <= 0 &&
           visit_compare(visit, page->visits.max) <= 0;
}

static bool may_have_item(const struct undo_page *page, struct bytes prefix)
{
    return bytes_compare(prefix, page->items.max) <= 0 &&
           (bytes_compare(page->items.min, prefix) <= 0 ||
            bytes_have_prefix(page->items.min, prefix));
}

static bool is_selected(const struct undo_page *page, const struct undo_filter *filter)
{
    return !page->is_merged && page->numbers.max > filter->mark &&
           (filter->until == 0 || page->numbers.min <= filter->until) &&
           overlaps(filter->tasks, page->tasks) &&
           overlaps(filter->unmarked_tasks, page->unmarked_tasks) &&
           (filter->item.size == 0 || may_have_item(page, filter->item)) &&
           (filter->visit == nullptr || may_have_visit(page, *filter->visit));
}

/* ---- reading ---- */

const struct undo_page *undo_page_find(const struct run_row *row, const struct undo_filter *filter)
{
    const struct undo_page *pages = row->undo_pages.elements;
    if (WF_MUTANT(UNDO_PAGE_EARLY) && filter->is_newest && row->undo_pages.count > 0 &&
        is_selected(pages, filter))
        return pages;

    for (size_t i = row->undo_pages.count; i-- > 0;)
        if (is_selected(&pages[i], filter))
            return &pages[i];
    return nullptr;
}

uint32_t undo_pages_count(const struct run_row *row, uint32_t *inherited_count)
{
    const struct undo_page *pages = row->undo_pages.elements;
    uint32_t count = 0;
    for (size_t i = 0; i < row->undo_pages.count; i++) {
        if (pages[i].is_merged)
            continue;
        count += pages[i].count;
        if (inherited_count != nullptr)
            *inherited_count += pages[i].inherited_count;
    }
    return count;
}

/* Asks for all rows before it reports one as missing, so that they are loaded together. */
static enum pawl_error pages_touch(const struct changes *rows, struct id128 run,
                                   const struct undo_page *first, const struct undo_page *last,
                                   const struct undo_filter *filter, size_t *count_out)
{
    enum pawl_error result = PAWL_OK;
    *count_out = 0;
    for (const struct undo_page *page = first; page <= last; page++) {
        if (!is_selected(page, filter))
            continue;

        struct bytes value;
        const enum pawl_error error = changes_get(
            rows, TABLE_TAKEN, key_undo_page(rows->arena, run, page->numbers.min), &value);
        if (error == PAWL_E_NOT_LOADED)
            result = error;
        else
            TRY(error == PAWL_E_NOT_FOUND ? PAWL_E_CORRUPT : error);
        *count_out += page->count;
    }
    return result;
}

enum pawl_error undo_pages_merge(const struct changes *rows, struct id128 run, struct run_row *row,
                                 const struct undo_filter *filter)
{
    const struct undo_page *last = undo_page_find(row, filter);
    if (last == nullptr)
        return PAWL_OK;

    struct undo_page *pages = row->undo_pages.elements;
    struct undo_page *first = filter->is_newest ? &pages[last - pages] : pages;
    size_t added;
    TRY(pages_touch(rows, run, first, last, filter, &added));

    const struct pending_undo *own = row->undos.elements;
    struct pending_undo *all = arena_room(rows->arena, (row->undos.count + added) * sizeof *all);
    size_t count = 0, at = 0;
    if (all == nullptr)
        return PAWL_E_NO_MEMORY;

    for (struct undo_page *page = first; page <= last; page++) {
        if (!is_selected(page, filter))
            continue;

        struct undo_page_row read;
        TRY(changes_get_row(rows, TABLE_TAKEN, key_undo_page(rows->arena, run, page->numbers.min),
                            &schema_undo_page_row, &read));
        if (read.undos.count != page->count)
            return PAWL_E_CORRUPT;

        const struct pending_undo *paged = read.undos.elements;
        for (size_t i = 0; i < read.undos.count; i++) {
            while (at < row->undos.count && own[at].number < paged[i].number)
                all[count++] = own[at++];
            all[count++] = paged[i];
        }
        page->is_merged = true;
    }

    while (at < row->undos.count)
        all[count++] = own[at++];
    row->undos = (struct list){all, count};
    return PAWL_OK;
}

/* ---- writing ---- */

struct pager {
    struct changes *rows;
    struct id128 run;
    const struct run_row *row;
    size_t at;                   /* the next entry of `row` to place */
    struct pending_undo *header; /* those that stay */
    size_t header_count;
    struct pending_undo *gathered; /* those of one page */
    struct undo_page *pages;       /* that remain */
    size_t page_count;
};

static bool is_running(const struct run_row *row, uint32_t number)
{
    const struct token_row *tokens = row->tokens.elements;
    for (size_t i = 0; i < row->tokens.count; i++)
        if (tokens[i].undoing.undo == number)
            return true;
    return false;
}

static bool stays_in_header(const struct run_row *row, size_t index)
{
    const struct pending_undo *undo = (const struct pending_undo *)row->undos.elements + index;
    return index + 1 == row->undos.count || undo->is_unknown || undo->is_in_doubt ||
           undo->is_commit || undo->commits_workflow ||
           undo->cancelled_child != CHILD_NOT_CANCELLED || is_running(row, undo->number);
}

static size_t newer_count(const struct run_row *row, uint32_t number)
{
    const struct pending_undo *undos = row->undos.elements;
    size_t count = 0;
    while (count < row->undos.count && undos[row->undos.count - 1 - count].number > number)
        count++;
    return count;
}

/* Writes a page's row, unless it has that value already. */
static enum pawl_error page_write(struct pager *pager, const struct undo_page *page,
                                  struct list entries, bool is_new)
{
    struct arena *arena = pager->rows->arena;
    const struct bytes key = key_undo_page(arena, pager->run, page->numbers.min);
    if (entries.count == 0)
        return is_new ? PAWL_OK : changes_delete(pager->rows, TABLE_TAKEN, key);

    const struct bytes value =
        codec_encode_in(arena, &schema_undo_page_row, &(struct undo_page_row){entries});
    struct bytes before = {};
    if (value.data == nullptr)
        return PAWL_E_NO_MEMORY;
    if (!is_new)
        TRY(changes_get(pager->rows, TABLE_TAKEN, key, &before));
    return bytes_equal(before, value) ? PAWL_OK : changes_put(pager->rows, TABLE_TAKEN, key, value);
}

/* Places the entries up to the end of the page. */
static enum pawl_error page_fill(struct pager *pager, struct undo_page page, bool is_new)
{
    const struct pending_undo *undos = pager->row->undos.elements;
    struct list entries = {pager->gathered, 0};
    for (; pager->at < pager->row->undos.count && undos[pager->at].number <= page.numbers.max;
         pager->at++) {
        const bool is_paged = page.is_merged && undos[pager->at].number >= page.numbers.min &&
                              !stays_in_header(pager->row, pager->at);
        *(is_paged ? &pager->gathered[entries.count++] : &pager->header[pager->header_count++]) =
            undos[pager->at];
    }

    if (page.is_merged) {
        TRY(page_write(pager, &page, entries, is_new));
        page_describe(&page, entries);
    }
    if (page.count > 0)
        pager->pages[pager->page_count++] = page;
    return PAWL_OK;
}

enum pawl_error undo_pages_store(struct changes *rows, struct id128 run, struct run_row *row,
                                 bool may_grow, struct run_row *stored)
{
    const struct undo_page *pages = row->undo_pages.elements;
    const struct pending_undo *undos = row->undos.elements;
    const size_t count = row->undos.count;
    size_t page_count = row->undo_pages.count;
    if (page_count == 0 && (count < PAGE_UNDOS + KEPT_UNDOS || !may_grow))
        return PAWL_OK;

    /* A run that compensates takes its newest page back, instead of rewriting it in each step. */
    while (page_count > 0 && pages[page_count - 1].is_merged &&
           newer_count(row, pages[page_count - 1].numbers.max) < KEPT_UNDOS)
        TRY(changes_delete(rows, TABLE_TAKEN,
                           key_undo_page(rows->arena, run, pages[--page_count].numbers.min)));

    struct pager pager = {
        .rows = rows,
        .run = run,
        .row = row,
        .header = arena_room(rows->arena, (count + 1) * sizeof *undos),
        .gathered = arena_room(rows->arena, (count + 1) * sizeof *undos),
        .pages = arena_room(rows->arena, (page_count + count / PAGE_UNDOS + 1) * sizeof *pages)};

    for (size_t i = 0; i < page_count; i++)
        TRY(page_fill(&pager, pages[i], false));
    while (may_grow && count - pager.at >= PAGE_UNDOS + KEPT_UNDOS) {
        const struct undo_page page = {
            .numbers = {undos[pager.at].number, undos[pager.at + PAGE_UNDOS - 1].number},
            .is_merged = true};
        TRY(page_fill(&pager, page, true));
    }
    while (pager.at < count)
        pager.header[pager.header_count++] = undos[pager.at++];

    assert(pager.page_count == 0 || pager.header_count > 0);
    row->undo_pages = stored->undo_pages = (struct list){pager.pages, pager.page_count};
    stored->undos = (struct list){pager.header, pager.header_count};
    return PAWL_OK;
}
