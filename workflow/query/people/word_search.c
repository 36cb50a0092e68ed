#include "workflow/query/people/word_search.h"

#include <utf8proc.h>

#include "proto/text/json.h"
#include "workflow/definition/read/node.h"
#include "workflow/filter/words.h"
#include "workflow/run/forms/past_decision.h"

enum { COST_MAX = 16 << 20, FOLDING_COST = 16 /* of a byte, relative to searching it once */ };

enum { DECOMPOSITION_MAX = 32 }; /* Unicode's longest has 18 characters */

/* Marks of the combining classes below this one make another letter, as in Hindi and Japanese. */
enum { ACCENT_CLASS_MIN = 10 };

static void character_add(struct buffer *out, int32_t code)
{
    int32_t parts[DECOMPOSITION_MAX];
    const utf8proc_ssize_t count =
        utf8proc_decompose_char(code, parts, DECOMPOSITION_MAX,
                                UTF8PROC_DECOMPOSE | UTF8PROC_COMPAT | UTF8PROC_CASEFOLD, nullptr);
    for (utf8proc_ssize_t i = 0; i < count && count <= DECOMPOSITION_MAX; i++) {
        uint8_t encoded[4];
        if (utf8proc_get_property(parts[i])->combining_class < ACCENT_CLASS_MIN)
            buffer_append(out, encoded, (size_t)utf8proc_encode_char(parts[i], encoded));
    }
}

void word_text_add(struct buffer *out, struct bytes text)
{
    for (size_t at = 0; at < text.size;) {
        int32_t code;
        const utf8proc_ssize_t size =
            utf8proc_iterate(text.data + at, (utf8proc_ssize_t)(text.size - at), &code);
        if (size <= 0)
            break;
        character_add(out, code);
        at += (size_t)size;
    }
    buffer_append(out, " ", 1);
}

void word_members_add(struct buffer *out, struct bytes map, struct bytes schemas)
{
    struct node_pair pair;
    for (struct node_pairs at = node_pairs_of(map); node_pair_next(&at, &pair);)
        word_value_add(out, pair.value, value_map_part(schemas, pair.key));
}

/* The value limits the depth. */
void word_value_add(struct buffer *out, struct bytes value, struct bytes schema)
{
    struct bytes part;
    if (value.size == 0)
        return;

    const enum value_kind kind = value_kind_of(value);
    word_text_add(out, wf_choice_label(schema, value));
    if (value_string(value, &part)) {
        word_text_add(out, part);
    } else if (kind == VALUE_INTEGER || kind == VALUE_UNSIGNED || kind == VALUE_FLOAT) {
        json_write(value, JSON_COMPACT, out);
        buffer_append(out, " ", 1);
        word_text_add(out, value_map_string(schema, BYTES_LITERAL("x-currency")));
    } else if (kind == VALUE_ARRAY) {
        const struct bytes items = value_map_part(schema, BYTES_LITERAL("items"));
        for (struct node_elements at = node_elements_of(value); node_element_next(&at, &part);)
            word_value_add(out, part, items);
    } else if (value_map_get(value, BYTES_LITERAL("$file"), &part)) {
        /* The checksum of a file contains almost any short number. */
        word_text_add(out, value_map_string(value, BYTES_LITERAL("name")));
    } else {
        word_members_add(out, value, value_map_part(schema, BYTES_LITERAL("properties")));
    }
}

enum { AMOUNT_BYTES_MAX = 32 };

/* Spells an amount such as 1,000.50, 1.000,50 or 1'000.50 as JSON does. Returns any other word
 * unchanged. */
static struct bytes amount_normalize(struct bytes word, char plain[AMOUNT_BYTES_MAX])
{
    size_t size = 0;
    bool has_cents = false;
    if (word.size > AMOUNT_BYTES_MAX)
        return word;

    for (size_t i = 0; i < word.size; i++) {
        const char each = (char)word.data[i];
        if (each >= '0' && each <= '9') {
            plain[size++] = each;
        } else if (each == '\'' && i > 0 && word.size - i > 3) {
            continue;
        } else if ((each != '.' && each != ',') || i == 0 || word.size - i < 3) {
            return word;
        } else if (word.size - i == 3) {
            plain[size++] = '.';
            has_cents = true;
        }
    }

    while (has_cents && plain[size - 1] == '0')
        size--;
    return bytes_of(plain, has_cents && plain[size - 1] == '.' ? size - 1 : size);
}

enum pawl_error word_search_init(struct query *query, struct bytes typed,
                                 struct word_search *search_out)
{
    const size_t begin = query->scratch->size;
    *search_out = (struct word_search){.cost = 0};
    if (typed.size == 0)
        return PAWL_OK;

    word_text_add(query->scratch, typed);
    return query_answer_take(query, begin, &search_out->words);
}

bool word_search_is_spent(const struct word_search *search)
{
    return search->cost >= COST_MAX;
}

static bool contains(struct bytes text, struct bytes word)
{
    return memmem(text.data, text.size, word.data, word.size) != nullptr;
}

enum pawl_error word_search_match(struct query *query, struct word_search *search, size_t begin,
                                  struct id128 run, const struct request_brief *request,
                                  bool *is_match_out)
{
    struct buffer *out = query->scratch;
    word_text_add(out, request->title);
    word_text_add(out, request->requester);
    word_members_add(out, request->fields, request->schemas);
    word_value_add(out, request->outcome, bytes_of(nullptr, 0));
    if (out->is_failed)
        return PAWL_E_NO_MEMORY;

    const struct bytes text = bytes_of(out->data + begin, out->size - begin);
    search->cost += text.size * FOLDING_COST + request->read_bytes;
    *is_match_out = true;
    for (struct bytes rest = search->words; rest.size > 0 && *is_match_out;) {
        const struct bytes word = filter_word_take(&rest);
        struct id128 id;
        char plain[AMOUNT_BYTES_MAX];
        search->cost += text.size;
        *is_match_out = (id128_parse(word, &id) && id128_equal(id, run)) || contains(text, word) ||
                        contains(text, amount_normalize(word, plain));
    }
    out->size = begin;
    return PAWL_OK;
}
