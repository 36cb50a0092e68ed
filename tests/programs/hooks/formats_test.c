/* XML and multipart forms as values. */
#include "programs/common/formats/charset.h"
#include "programs/common/formats/disposition.h"
#include "programs/common/formats/multipart.h"
#include "programs/common/formats/xml.h"
#include "programs/hooks/form.h"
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

static void test_a_doctype_is_skipped_in_every_encoding(void **state)
{
    (void)state;
    static const char *const doctypes[] = {"a", "a PUBLIC 'p' 'a.dtd'",
                                           "a [<!ELEMENT a ANY><!ATTLIST a b CDATA #IMPLIED>] "};
    static const char *const heads[][2] = {
        {"UTF-8", ""},
        {"UTF-8", "\ufeff<!-- c -->"},
        {"UTF-16LE", "\ufeff"},
        {"UTF-16BE", "\ufeff<?xml version='1.0' encoding='UTF-16'?>"},
        {"CP1252", "<?xml version='1.0' encoding='windows-1252'?>\n"}};

    FOR_EACH (doctype, doctypes)
        FOR_EACH (head, heads) {
            struct buffer text = {0};
            const char *plain = formatted("%s<!DOCTYPE %s>\n<a>€</a>", (*head)[1], *doctype);
            assert_true(charset_encode(bytes_string(plain), bytes_string((*head)[0]), &text));
            assert_string_equal(outcome_of(xml_read, buffer_bytes(&text)), "{\"a\":\"€\"}");
            buffer_done(&text);
        }
}

static enum pawl_error local_read(struct bytes text, struct buffer *out, struct pawl_diag *diag)
{
    return xml_read_with(text, (struct xml_options){.has_local_names = true}, out, diag);
}

static void test_local_names_do_not_depend_on_prefixes(void **state)
{
    (void)state;
    static const char *const documents[] = {
        "<a xmlns='u' id='1'><b xmlns='v'>2</b><b>3</b></a>",
        "<u:a xmlns:u='u' u:id='1'><v:b xmlns:v='v'>2</v:b><u:b>3</u:b></u:a>"};

    FOR_EACH (text, documents)
        assert_string_equal(outcome_of(local_read, bytes_string(*text)),
                            "{\"a\":{\"@id\":\"1\",\"b\":[\"2\",\"3\"]}}");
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
        {"<!DOCTYPE a [<!ENTITY b 'c'>]><a>&b;</a>", "an entity declaration is not allowed"},
        {"<!DOCTYPE a [<!ENTITY % b SYSTEM 'b.dtd'>]><a/>", "an entity declaration is not allowed"},
        {"<!DOCTYPE a [%p;<!ENTITY b 'c'>]><a>&b;</a>", "undefined entity"},
        {"<!DOCTYPE a SYSTEM 'a.dtd'><a b='&nbsp;'/>", "undefined entity"},
        {"<?xml version='1.0'?>\n<!DOCTYPE a\nSYSTEM 'a.dtd'>\n<a>&b;</a>", "line 4, column 4"},
        {"<!DOCTYPE a [<!ATTLIST a b CDATA 'c'>]><a/>", "a default value"},
        {formatted("<!DOCTYPE a [%s]><a/>", repeated("<!ATTLIST a b ID #IMPLIED>", 1001)),
         "too many"},
        {"<!DOCTYPE a><!DOCTYPE a><a/>", "a second DOCTYPE"},
        {"<!DOCTYPE a>", "incomplete"},
        {"<!DOCTYPE html><html/>", "a web page"},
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

static enum pawl_error parts_read(struct bytes body, struct buffer *value_out,
                                  struct pawl_diag *diag)
{
    return multipart_read(body, &(struct multipart_store){file_describe, NULL}, value_out, diag);
}

static void test_multipart_fields_become_strings(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {END, "{}"},
        {"This is a MIME message.\r\n-- \r\n\r\n" TEXT END, "{\"t\":\"1\"}"},
        {PART("name=a\r\nContent-Type: text/plain; charset=ISO-8859-1", "\xeb") END,
         "{\"a\":\"ë\"}"},
        {PART("name=a\r\nContent-Type: text/plain; charset=ISO-8859-1", "ë") END, "{\"a\":\"ë\"}"},
        {PART("name=\xeb", "\x80") PART("name=_charset_", "cp1252") END,
         "{\"_charset_\":\"cp1252\",\"ë\":\"€\"}"},
        {PART("name=\"=?utf-8?B?w6s=?=\"; filename*=utf-8''%C3%AB", "") END, "{\"ë\":\"ë  0\"}"},
        {PART("name=\"z\"", "2") PART("name=\"a;b\"", " ë\r\n-- b\r\n") PART("NAME=z", "") END,
         "{\"a;b\":\" ë\\r\\n-- b\\r\\n\",\"z\":[\"2\",\"\"]}"},
        {"\r\n" PART("name=a\r\nContent-Type: application/json", "{}") "--b--", "{\"a\":\"{}\"}"},
        {PART("name=f; filename=\"\"", "") END "epilogue", "{\"f\":\"\"}"},
        {PART("name=f; filename=\"a.txt\"\r\nContent-Type: a/b", "\xeb\r\n")
             TEXT PART("name=f; filename=\"\"", "x") END,
         "{\"f\":[\"a.txt a/b 3\",\"  1\"],\"t\":\"1\"}"}};
    FOR_EACH (at, cases)
        assert_string_equal(outcome_of(parts_read, bytes_string((*at)[0])), (*at)[1]);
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
        {"--b\rContent-Disposition: form-data; name=a\r\rx\r--b--\r", "CR LF"},
        {"--bContent-Disposition: form-data; name=ax--b--", "CR LF"},
        {TEXT "--bb\r\n" END, "malformed"},
        {formatted("%s" END, repeated(TEXT, 1000)), NULL},
        {formatted("%s" END, repeated(TEXT, 1001)), "LIMIT: it has more than 1000"}};
    FOR_EACH (at, cases)
        rejection_check(parts_read, (*at)[0], (*at)[1]);

    static const char whole[] = TEXT TEXT "--b--";
    for (int size = 0; size < (int)strlen(whole); size++)
        rejection_check(parts_read, formatted("%.*s", size, whole), "INVALID");
}

static enum pawl_error latin_read(struct bytes body, struct buffer *out, struct pawl_diag *diag)
{
    return form_read(body, BYTES_LITERAL("a/b; charset=ISO-8859-1"), out, diag);
}

static void test_a_form_is_read_in_its_declared_charset(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"a=%EB&b=%C3%AB&c=", "{\"a\":\"ë\",\"b\":\"ë\",\"c\":\"\"}"},
        {"a=%80&charset=cp1252", "{\"a\":\"€\",\"charset\":\"cp1252\"}"}};

    FOR_EACH (at, cases)
        assert_string_equal(outcome_of(latin_read, bytes_string((*at)[0])), (*at)[1]);
    rejection_check(latin_read, "_charset_=unknown&a=%EB", "field 2 of the form is not UTF-8");
}

static void test_file_names_are_decoded(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"inline", ""},
        {"a; filename=\"=?utf-8?B?S8O8bmRpZ3VuZy5wZGY=?=\"", "Kündigung.pdf"},
        {"a; filename=\"=?ISO-8859-1?Q?=FC_a?= =?ISO-8859-1?q?.pdf?=\"", "ü a.pdf"},
        {"a; filename=u; filename*=iso-8859-1'de'%FC%", "ü%"},
        {"a; filename*=unknown''%FC; FILENAME=u", "u"},
        {"a; filename=\"=?utf-8?B?!?=\"", "=?utf-8?B?!?="},
        {"a; filename=\"5\\\" a;b\"; size=1", "5\" a;b"},
        {"attachment, filename=a b%20.pdf", "a b%20.pdf"},
        {"a; filename=\"b\", a; filename=\"b\"", "b"}};

    FOR_EACH (at, cases) {
        struct buffer name = {0};
        disposition_file_name(bytes_string((*at)[0]), bytes_of(NULL, 0), &name);
        buffer_append(&name, "", 1);
        assert_string_equal((const char *)name.data, (*at)[1]);
        buffer_done(&name);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_xml_becomes_maps_lists_and_strings),
        TEST(test_xml_is_rejected_with_its_cause),
        TEST(test_a_doctype_is_skipped_in_every_encoding),
        TEST(test_local_names_do_not_depend_on_prefixes),
        TEST(test_a_form_is_read_in_its_declared_charset),
        TEST(test_file_names_are_decoded),
        TEST(test_multipart_fields_become_strings),
        TEST(test_multipart_is_rejected_with_its_cause),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
