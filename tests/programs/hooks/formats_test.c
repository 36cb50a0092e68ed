/* XML and multipart forms as values. */
#include "programs/common/formats/multipart.h"
#include "programs/common/formats/xml.h"
#include "tests/programs/texts.h"

typedef enum pawl_error (*format_read)(struct bytes, struct buffer *, struct pawl_diag *);

/* Returns the value as JSON, or the error's name and message. */
static const char *outcome_of(format_read read, struct bytes text)
{
    struct buffer value = {0};
    struct pawl_diag diag = {0};
    const enum pawl_error error = read(text, &value, &diag);
    if (error == PAWL_OK)
        assert_int_equal(value_check(buffer_bytes(&value), NULL, NULL), PAWL_OK);
    const char *outcome = error == PAWL_OK ? json_of(buffer_bytes(&value))
                                           : formatted("%s: %s", pawl_error_name(error), diag.text);
    buffer_done(&value);
    return outcome;
}

static void rejection_check(format_read read, const char *text, const char *part)
{
    const char *outcome = outcome_of(read, bytes_string(text));
    assert_verdict(text, outcome[0] == '{', outcome, part);
}

static void test_xml_becomes_maps_lists_and_strings(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"<a/>", "{\"a\":\"\"}"},
        {"<a> 007 </a>", "{\"a\":\" 007 \"}"},
        {"<a id='1'>\n <b>2</b>\n <c/>\n <b>1</b>\n</a>",
         "{\"a\":{\"@id\":\"1\",\"b\":[\"2\",\"1\"],\"c\":\"\"}}"},
        {"<a b='&lt;'>x<b>y</b>z</a>", "{\"a\":{\"#text\":\"xz\",\"@b\":\"<\",\"b\":\"y\"}}"},
        {"<a b=''> </a>", "{\"a\":{\"#text\":\" \",\"@b\":\"\"}}"},
        {"<a>1 &amp;<!-- - --><?p i?><![CDATA[ <b>&amp;]]>&#x1F600;\r\n</a>",
         "{\"a\":\"1 & <b>&amp;😀\\n\"}"},
        {"<s:a xmlns:s='urn:s'><s:b/></s:a>", "{\"s:a\":{\"@xmlns:s\":\"urn:s\",\"s:b\":\"\"}}"},
        {"\xef\xbb\xbf<a>ë</a>", "{\"a\":\"ë\"}"},
        {"<?xml version='1.0' encoding='ISO-8859-1'?><a>\xeb</a>", "{\"a\":\"ë\"}"},
        {"<?xml version='1.0' encoding='Windows-1252'?><a>\x80\xeb\x9f</a>", "{\"a\":\"€ëŸ\"}"}};
    FOR_EACH (at, cases)
        assert_string_equal(outcome_of(xml_read, bytes_string((*at)[0])), (*at)[1]);
    assert_string_equal(outcome_of(xml_read, BYTES_LITERAL("\xff\xfe<\0a\0/\0>\0")),
                        "{\"a\":\"\"}");
}

static const char *nested(size_t depth)
{
    return formatted("<a>%s%s</a>", repeated("<a/><a x=''>", depth - 1),
                     repeated("</a>", depth - 1));
}

static void test_xml_is_rejected_with_its_cause(void **state)
{
    (void)state;
    const char *const cases[][2] = {
        {"", "incomplete"},
        {"<a><b c='d'>text", "incomplete"},
        {"<a>\n<b></a>", "INVALID: line 2, column 6: mismatched tag"},
        {"<a/><a/>", "after document element"},
        {"<a>\xeb </a>", "declare an encoding"},
        {"<a>&nbsp;</a>", "&#160;"},
        {"<?xml version='1.0' encoding='koi8-r'?><a/>", "use UTF-8"},
        {"<!DOCTYPE a><a/>", "a DTD is not allowed"},
        {"<!DOCTYPE a SYSTEM 'a.dtd'><a/>", "a DTD is not allowed"},
        {"<!DOCTYPE a [<!ENTITY b 'c'>]><a>&b;</a>", "a DTD is not allowed"},
        {nested(31), NULL},
        {nested(32), "more than 31 deep"},
        {formatted("<a>%s</a>", repeated("<b c='' d='' e=''/>", 250000)), "more than 1,000,000"}};
    FOR_EACH (at, cases)
        rejection_check(xml_read, (*at)[0], (*at)[1]);
}

#define PART(head, content) "--b\r\nContent-Disposition: form-data; " head "\r\n\r\n" content "\r\n"
#define TEXT                PART("name=t", "1")
#define END                 "--b--\r\n"

static enum pawl_error file_describe(void *user, const struct multipart_file *file,
                                     struct buffer *value_out, struct pawl_diag *diag)
{
    (void)user;
    if (bytes_equal(file->content, BYTES_LITERAL("too large")))
        return diag_fail(diag, PAWL_E_LIMIT, "the store is full");

    pack_text(value_out, formatted("%.*s %.*s %zu", (int)file->name.size,
                                   file->name.size > 0 ? (const char *)file->name.data : "",
                                   (int)file->type.size,
                                   file->type.size > 0 ? (const char *)file->type.data : "",
                                   file->content.size));
    return PAWL_OK;
}

static enum pawl_error form_read(struct bytes body, struct buffer *value_out,
                                 struct pawl_diag *diag)
{
    return multipart_read(body, &(struct multipart_store){file_describe, NULL}, value_out, diag);
}

static void test_multipart_fields_become_strings(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {END, "{}"},
        {PART("name=\"z\"", "2") PART("name=\"a;b\"", " ë\r\n-- b\r\n") PART("NAME=z", "") END,
         "{\"a;b\":\" ë\\r\\n-- b\\r\\n\",\"z\":[\"2\",\"\"]}"},
        {"\r\n" PART("name=a\r\nContent-Type: application/json", "{}") "--b--", "{\"a\":\"{}\"}"},
        {PART("name=f; filename=\"\"", "") END "epilogue", "{\"f\":\"\"}"},
        {PART("name=f; filename=\"a.txt\"\r\nContent-Type: a/b", "\xeb\r\n")
             TEXT PART("name=f; filename=\"\"", "x") END,
         "{\"f\":[\"a.txt a/b 3\",\"  1\"],\"t\":\"1\"}"}};
    FOR_EACH (at, cases)
        assert_string_equal(outcome_of(form_read, bytes_string((*at)[0])), (*at)[1]);
}

static void test_multipart_is_rejected_with_its_cause(void **state)
{
    (void)state;
    const char *const cases[][2] = {
        {TEXT PART("name=f; filename=a", "too large") TEXT END, "LIMIT: the store is full"},
        {PART("name=a", "\xeb") END, "not UTF-8"},
        {PART("name=a\r\nContent-Transfer-Encoding: base64", "eA==") END, "plain UTF-8"},
        {PART("id=a", "x") END, "no name"},
        {"--b\nContent-Disposition: form-data; name=a\n\nx\n--b--\n", "CR LF"},
        {TEXT "--bb\r\n" END, "malformed"},
        {formatted("%s" END, repeated(TEXT, 1000)), NULL},
        {formatted("%s" END, repeated(TEXT, 1001)), "LIMIT: it has more than 1000"}};
    FOR_EACH (at, cases)
        rejection_check(form_read, (*at)[0], (*at)[1]);

    static const char whole[] = TEXT TEXT "--b--";
    for (int size = 0; size < (int)strlen(whole); size++)
        rejection_check(form_read, formatted("%.*s", size, whole), "INVALID");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_xml_becomes_maps_lists_and_strings),
        TEST(test_xml_is_rejected_with_its_cause),
        TEST(test_multipart_fields_become_strings),
        TEST(test_multipart_is_rejected_with_its_cause),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
