#include "proto/codec/codec_delta.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "proto/codec/codec_loops.h"

struct leaf {
    uint8_t small;
    uint64_t large;
    struct bytes name;
    bool is_set;
};

struct tree {
    struct list leaves;
    struct leaf top;
    struct id128 id;
};

static const struct field leaf_fields[] = {
    FIELD(struct leaf, small, 1, FIELD_U8),
    FIELD(struct leaf, large, 2, FIELD_U64),
    FIELD(struct leaf, name, 5, FIELD_STRING),
    FIELD(struct leaf, is_set, 200, FIELD_BOOL),
};
SCHEMA_LOOPS(leaf)
static const struct schema leaf_schema = SCHEMA_LOOPED("leaf", struct leaf, leaf);

static const struct field tree_fields[] = {
    FIELD(struct tree, leaves, 1, FIELD_MESSAGE, .is_list = true, .schema = &leaf_schema),
    FIELD(struct tree, top, 2, FIELD_MESSAGE, .schema = &leaf_schema),
    FIELD(struct tree, id, 3, FIELD_ID),
};
SCHEMA_LOOPS(tree)
static const struct schema tree_schema = SCHEMA_LOOPED("tree", struct tree, tree);

static void test_messages_are_read_as_they_were_written(void **state)
{
    (void)state;
    struct leaf leaves[] = {{255, UINT64_MAX, BYTES_INITIAL("a"), true},
                            {0, 1, BYTES_INITIAL("b"), false},
                            {7, (uint64_t)1 << 63, {NULL, 0}, true}};
    struct tree trees[] = {{{leaves, 2}, leaves[0], {{1}}},
                           {{leaves, 2}, leaves[0], {{1}}},
                           {{leaves + 1, 1}, leaves[1], {{0}}},
                           {{leaves, 3}, leaves[2], {{2}}},
                           {.leaves = {NULL, 0}}};
    struct arena arena = {0};
    struct buffer out = {0};
    struct list list;
    codec_deltas_encode(&tree_schema, (struct list){trees, 5}, &out);
    assert_int_equal(codec_deltas_decode(&tree_schema, buffer_bytes(&out), &arena, &list), PAWL_OK);
    assert_int_equal(list.count, 5);
    const struct tree *read = list.elements;
    for (size_t i = 0; i < list.count; i++)
        assert_true(bytes_equal(codec_encode_in(&arena, &tree_schema, &read[i]),
                                codec_encode_in(&arena, &tree_schema, &trees[i])));
    assert_ptr_not_equal(read[0].leaves.elements, read[1].leaves.elements);
    for (size_t size = 0; size < out.size; size++)
        assert_int_equal(codec_deltas_decode(&tree_schema, bytes_of(out.data, size), &arena, &list),
                         PAWL_E_INVALID);
    buffer_done(&out);
    arena_done(&arena);
}

static void test_unknown_keys_are_skipped_and_malformed_input_is_rejected(void **state)
{
    (void)state;
    static const struct bytes malformed[] = {
        BYTES_INITIAL("\x91\x81\x01\xff"),         /* below zero */
        BYTES_INITIAL("\x91\x81\x01\xa0"),         /* a string for a number */
        BYTES_INITIAL("\x91\x81\x05\xa1\xff"),     /* not UTF-8 */
        BYTES_INITIAL("\xdd\xff\xff\xff\xff\x80"), /* more elements than bytes */
        BYTES_INITIAL("\x91\x80\x80"),             /* bytes left over */
    };
    struct arena arena = {0};
    struct list list;
    for (size_t i = 0; i < sizeof malformed / sizeof malformed[0]; i++)
        assert_int_equal(codec_deltas_decode(&leaf_schema, malformed[i], &arena, &list),
                         PAWL_E_INVALID);
    const struct bytes known = BYTES_LITERAL("\x92\x82\x01\x09\x03\x91\x01\x81\x01\xfe");
    assert_int_equal(codec_deltas_decode(&leaf_schema, known, &arena, &list), PAWL_OK);
    assert_int_equal(((const struct leaf *)list.elements)[1].small, 7);
    arena_done(&arena);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_messages_are_read_as_they_were_written),
        cmocka_unit_test(test_unknown_keys_are_skipped_and_malformed_input_is_rejected),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
