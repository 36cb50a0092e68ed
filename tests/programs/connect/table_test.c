/* Pages of CSV and JSON Lines files, and rows as CSV. */
#include "programs/common/formats/charset.h"
#include "programs/common/results/row_writer.h"
#include "programs/connect/call/values.h"
#include "programs/connect/table/page.h"
#include "proto/text/json.h"
#include "tests/programs/texts.h"

#define CLEAN                                                                                      \
    "[{\"id\":\"1\",\"name\":\"Müller\",\"sum\":\"1,50\"},"                                        \
    "{\"id\":\"2\",\"name\":\"a\\n\\\"b\\\"\",\"sum\":\"\"}]"
#define BODY  "1;Müller;1,50\r\n2;\"a\n\"\"b\"\"\";\r\n"
#define SHEET "id;name;sum\r\n" BODY

struct memory {
    struct bytes content;
    size_t chunk_bytes, read_bytes;
};

static enum pawl_error memory_read(void *user, uint64_t offset, void *data, size_t capacity,
                                   size_t *size_out, struct pawl_diag *diag)
{
    struct memory *memory = user;
    const size_t left = offset < memory->content.size ? memory->content.size - offset : 0;
    (void)diag;

    *size_out = left < capacity ? left : capacity;
    *size_out = *size_out < memory->chunk_bytes ? *size_out : memory->chunk_bytes;
    if (*size_out > 0)
        memcpy(data, memory->content.data + offset, *size_out);
    memory->read_bytes += *size_out;
    return PAWL_OK;
}

/* Appends the rows of all pages to `rows`. */
static enum pawl_error pages_read(struct memory *memory, struct page_request request,
                                  struct buffer *rows, uint32_t *count_out, struct pawl_diag *diag)
{
    struct buffer pages[2] = {0};
    enum pawl_error error;
    int64_t total = 0;
    request.source = (struct byte_source){memory_read, memory};
    *count_out = 0;

    for (size_t i = 0;; i++) {
        buffer_reset(&pages[i % 2]);
        error = page_read(&request, &pages[i % 2], diag);
        assert_true(error == PAWL_OK || i == 0);
        if (error != PAWL_OK)
            break;

        const struct bytes page = buffer_bytes(&pages[i % 2]);
        const struct value_cursor items = elements_of(value_map_part(page, KEY("rows")));
        assert_int_equal(value_check(page, NULL, NULL), PAWL_OK);
        assert_true(value_integer(value_map_part(page, KEY("total")), &total));
        buffer_append(rows, items.at, (size_t)(items.end - items.at));
        *count_out += element_count(value_map_part(page, KEY("rows")));
        request.after = value_map_part(page, KEY("after"));
        if (value_kind_of(request.after) == VALUE_NULL)
            break;
    }

    assert_int_equal(*count_out, total);
    buffer_done(&pages[0]);
    buffer_done(&pages[1]);
    return error;
}

/* Returns the rows as JSON, or the message. Neither may depend on the size of a page or a read. */
static const char *outcome_of(const char *text, const char *encoding, struct page_request request)
{
    struct buffer content = {0};
    const char *outcomes[2];
    if (encoding != NULL)
        assert_true(charset_encode(bytes_string(text), bytes_string(encoding), &content));
    else
        buffer_append(&content, text, strlen(text));

    for (size_t i = 0; i < 2; i++) {
        struct memory memory = {buffer_bytes(&content), i == 0 ? 1 : SIZE_MAX, 0};
        struct buffer rows = {0}, list = {0};
        struct pawl_diag diag = {0};
        uint32_t count;
        request.rows_max = i == 0 ? 1 : 1000;
        const enum pawl_error error = pages_read(&memory, request, &rows, &count, &diag);
        pack_array(&list, count);
        buffer_append(&list, rows.data, rows.size);
        outcomes[i] = error == PAWL_OK ? json_of(buffer_bytes(&list)) : formatted("%s", diag.text);
        buffer_done(&rows);
        buffer_done(&list);
    }

    buffer_done(&content);
    assert_string_equal(outcomes[0], outcomes[1]);
    return outcomes[0];
}

static void rejection_check(const char *text, const char *encoding, struct page_request request,
                            const char *part)
{
    const char *outcome = outcome_of(text, encoding, request);
    assert_verdict(text, outcome[0] == '[', outcome, part);
}

static void test_a_sheet_gives_the_same_rows_however_it_is_saved(void **state)
{
    (void)state;
    static const char *const sheets[] = {
        "id,name,sum\n1,Müller,\"1,50\"\n2,\"a\n\"\"b\"\"\",",
        "id, name, sum \r1, Müller, \"1,50\"\r2, \"a\r\n\"\"b\"\"\",\r\x1a",
        "id\tname\tsum\n1\tMüller\t1,50\n2\t\"a\n\"\"b\"\"\"\t\n",
        "sep=:\nid:name:sum\n1:Müller:1,50\n2:\"a\n\"\"b\"\"\":\n",
        SHEET,
        "\r\n;;\r\nid;name;sum\r\n;;\r\n\r\n" BODY ";;\r\n",
        "Sales, March;;\r\n" SHEET,
        "Sales\r\nIn euros, net\r\n" SHEET,
        "Account:;17\r\n\r\n" SHEET,
        ";id;name;sum;;\n;1;Müller;1,50;;\n;2;\"a\n\"\"b\"\"\";;;\n"};
    static const struct {
        const char *name, *mark;
        struct page_request request;
    } encodings[] = {
        {"UTF-8", "", {}},
        {"UTF-8", "", {.media_type = {(const uint8_t *)"a/b; charset=binary", 19}}},
        {"UTF-8", "\ufeff", {.encoding = "windows-1252"}},
        {"CP1252", "", {.encoding = "windows-1252"}},
        {"CP1252", "", {.media_type = {(const uint8_t *)"a/b; charset=latin1", 19}}},
        {"MAC", "", {.encoding = "mac", .media_type = {(const uint8_t *)"a/b; charset=utf8", 17}}},
        {"UTF-16LE", "", {.encoding = "utf-16le"}},
        {"UTF-16LE", "\ufeff", {}},
        {"UTF-16BE", "\ufeff", {}}};

    FOR_EACH (text, sheets)
        FOR_EACH (at, encodings)
            assert_string_equal(
                outcome_of(formatted("%s%s", at->mark, *text), at->name, at->request), CLEAN);
}

static void test_unusual_tables(void **state)
{
    (void)state;
    static const struct {
        const char *text;
        int64_t header;
        const char *rows;
    } cases[] = {
        {"a,b", 0, "[]"},
        {"a:,b:\nc,d", 0, "[{\"a:\":\"c\",\"b:\":\"d\"}]"},
        {"a,b\n\nc,d\n\ne,f", 0, "[{\"a\":\"c\",\"b\":\"d\"},{\"a\":\"e\",\"b\":\"f\"}]"},
        {"a,b\n\n1,d\n2,f", 0, "[{\"a\":\"1\",\"b\":\"d\"},{\"a\":\"2\",\"b\":\"f\"}]"},
        {"a,b\nc,d\n\ne,f\ng,h", 1,
         "[{\"a\":\"c\",\"b\":\"d\"},{\"a\":\"e\",\"b\":\"f\"},{\"a\":\"g\",\"b\":\"h\"}]"},
        {"Report:,Staff\n\na,b\nc,d", 3, "[{\"a\":\"c\",\"b\":\"d\"}]"},
        {"a,b\n1,2,\n3,4,", 0, "[{\"a\":\"1\",\"b\":\"2\"},{\"a\":\"3\",\"b\":\"4\"}]"},
        {"a\n1\nb, c\n2\n3", 0, "[{\"a\":\"1\"},{\"a\":\"b, c\"},{\"a\":\"2\"},{\"a\":\"3\"}]"},
        {"a,2024\n5\" disk,\" 007\"", 0, "[{\"a\":\"5\\\" disk\",\"2024\":\" 007\"}]"},
        {"a, b;c\nd, e;1", 0, "[{\"a, b\":\"d, e\",\"c\":\"1\"}]"},
        {"a,b\nx;y;z,1\nx;y;z,2", 0,
         "[{\"a\":\"x;y;z\",\"b\":\"1\"},{\"a\":\"x;y;z\",\"b\":\"2\"}]"},
        {"\"open\n,1,1\nx,y,z", 2, "[{\"A\":\"x\",\"1\":\"y\",\"C\":\"z\"}]"},
        {"a\n1,5\n2,5", 1, "[{\"a\":\"1,5\"},{\"a\":\"2,5\"}]"},
        {"1;\n2;b", HEADER_NONE, "[{\"A\":\"1\",\"B\":\"\"},{\"A\":\"2\",\"B\":\"b\"}]"}};

    FOR_EACH (at, cases)
        assert_string_equal(
            outcome_of(at->text, NULL, (struct page_request){.wishes.header = at->header}),
            at->rows);
}

static void test_the_name_of_the_first_column_finds_the_header_below_any_title(void **state)
{
    (void)state;
    static const char *const titles[] = {
        "",         "sep=;\n", "Report;Staff\n", "Sorted by;Straße\n", "Report;Staff\nBy;Bob\n;\n",
        "a,b,c,d\n"};
    const struct page_request request = {.wishes.first_column = BYTES_LITERAL("Straße")};

    FOR_EACH (title, titles)
        assert_string_equal(outcome_of(formatted("%sStraße;Ort\nRing;Wien", *title), NULL, request),
                            "[{\"Straße\":\"Ring\",\"Ort\":\"Wien\"}]");

    assert_string_equal(outcome_of("Report\nStraße\nRing", NULL, request),
                        "[{\"Straße\":\"Ring\"}]");
    rejection_check("a;b\nc;d", NULL, request, "none of its first 100 rows starts with");
    rejection_check("Straße;all\nStraße;Ort", NULL, request, "the lines 1 and 2 both start");
}

static void test_the_first_page_names_what_is_wrong_anywhere(void **state)
{
    (void)state;
    const char *rows = repeated("1,2\n", 150);
    const char *const cases[][2] = {
        {"", "it is empty"},
        {"PK\3\4", "save the sheet as CSV"},
        {"```csv\nName\nAnn\n```", "it is Markdown"},
        {"<!doctype html>", "a web page"},
        {"\r\n<!doctype html>\n<html>", "a web page"},
        {"\ufeff<?xml version=\"1.0\"?>\n<a/>", "it is XML"},
        {"{\"error\":\"unauthorized\"}", "it is JSON"},
        {"[{\"id\":1,\"name\":\"a\"}]", "it is JSON"},
        {formatted("a,b\n1\n%s", rows), "line 2 has 1 cell, but the header in line 1 has 2"},
        {formatted("a,b\n%s1,2,3\n%s", rows, rows), "line 152 has 3 cells"},
        {formatted("a,b\n%s1", rows), "line 152 has 1 cell"},
        {"a,b,c\n1,Bob,\n2,Smith, Ann,", "line 3 has 4 cells"},
        {"a,b,c\n1,Smith, Ann,\n2,Bob,", "line 2 has 4 cells"},
        {"a,b\n1,\"2\n3,4\n", "line 2 has a quote that is not closed"},
        {"a,b\n1,\"2\" x\n3,\"4\"\n", "line 2 has text after a closing quote"},
        {"a,a\n1,2", "two columns named \"a\""},
        {",a,b\n1,2,3", "column 1, which has no name"},
        {"item,count\n,-\na,1\nb,2", "line 2 looks like a second header"},
        {"item,weight\n,kg\na,1\nb,2", "line 2 looks like a second header"},
        {"Report;Staff\n;\nname;city\nAnn;Rome", "line 3 looks like a second header"},
        {"name,team,,\nAnn,A,,\nBo,B,,\nCy,C,left,ask\nDi,D,,",
         "line 4 has more cells than lines 1 to 3"},
        {"name,team,,\nAnn,A,left,ask\nBo,B,,", "line 2 has more cells than line 1,"},
        {"Staff,,,\n,,,\nname,age,,\nAnn,3,,\nBo,4,left,ask", "than lines 3 to 4"},
        {formatted("name,team,,\n%sBo,B,left,ask", repeated("Ann,A,,\n", 10)), "lines 1 to 11"},
        {"name,,\nAnn,,\nBo,left,ask\nCy,,", "line 3 has more cells than lines 1 to 2"},
        {"Report;Staff\nYear;2024\n\nid;name\n1;Ann", "line 4 looks like a second header"},
        {"Report:;Staff\nBy:;Bob\nname;city\nAnn;Rome", "line 3 looks like a second header"},
        {"Report:;Staff\nname;age\nAnn;3\nBob;4", "line 2 looks like a second header"},
        {"Report;Staff\n\nname;age\nAnn;3\nBob;4", "line 3 looks like a second header"},
        {"1,Ann\n2,Bob", "looks like data"},
        {"ann@example.com\nbob@example.com", "looks like data"},
        {"name\nSmith, Ann\nJones, Bob", "line 2 may or may not be the header"},
        {"Report\n\nid\n1\n2", "line 3 looks like a second header, below line 1"},
        {formatted("a,b\nü,1\n%s\xfc,2", rows), "line 153 is not UTF-8"},
        {"a,b\nM\xfcller,1\nü,2", "line 2 is not UTF-8"}};

    FOR_EACH (at, cases)
        rejection_check((*at)[0], NULL, (struct page_request){0}, (*at)[1]);
    rejection_check("a,b", NULL, (struct page_request){.wishes.header = 3},
                    "line 3, which is empty");
    rejection_check("a,b", NULL, (struct page_request){.after = value_empty_map}, "not the cursor");
}

static void test_a_layout_that_clean_files_have_too_gives_a_doubt(void **state)
{
    (void)state;
    static const struct {
        const char *text;
        int64_t total;
        const char *doubt;
    } cases[] = {{"Sales\n" SHEET, 2, NULL},
                 {"Sales\nMarch\nAccount:;17\n\n" SHEET, 2, NULL},
                 {"name,age\nAnn,NULL\nBo,3\nCy,4", 3, NULL},
                 {"id,name,sum\n", 0, NULL},
                 {"Bank;Main\nOwner;Ann\n\na;b;c;d\n1;2;3;4", 1, "skipped lines 1 to 2"},
                 {"name,team,,\nAnn,A,,\nBo,B,left,ask\nCy,C,left,ask", 1, "skipped lines 1 to 2"},
                 {"Bank;Main;;\nOwner;Ann;;\nDate;Text;Sum;Balance\n", 0, "skipped lines 1 to 2"},
                 {"Bank;Main;;\nYear;2024;;\nDate;Text;Sum;Balance", 0, "skipped lines 1 to 2"},
                 {"Bank:;Main;;\nYear:;2024;;\nDate;Text;Sum;Balance", 0, NULL},
                 {"name,team,,\nAnn,A,,\nBo,B,left,ask", 0, "skipped lines 1 to 2"},
                 {"name,,\nAnn,left,ask\nBo,,", 1, "skipped line 1,"},
                 {"name,team,age\nAnn,A,unknown\nBo,B,3\nCy,C,4", 3, "line 2 was read as a row"},
                 {"name,team\nAnn,A\n,\nBo,B\nCy,C", 3, "line 4 was read as a row"},
                 {"name,zip\nAnn,SW1A\nBo,12345\nCy,54321", 3, "line 2 was read as a row"},
                 {"key,value\nname,Ann\nage,3\nrooms,4", 3, "line 2 was read as a row"},
                 {"name;mail\nAnn;unknown\nBo;b@b.c\nCy;c@b.c", 3, "line 2 was read as a row"},
                 {"Report;Staff\nname;city\nAnn;Rome", 2, "line 2 was read as a row"},
                 {"Report\n\nName\nAnn", 2, "line 3 was read as a row, but may be the header"},
                 {"Report\nname\nAnn", 2, "the header instead of line 1"},
                 {"Report\nID\n1\n2", 3, "line 2 was read as a row"},
                 {"Report;\nID;\n1;\n2;", 3, "line 2 was read as a row"},
                 {"Customer list\nName\nAnn", 2, "line 2 was read as a row"},
                 {"# Date: 2026-03-01\n# By: Bob\nName\nAnn", 3, "line 3 was read as a row"},
                 {"First name\nAnn\nBob", 2, NULL},
                 {"Book Title\nEmma\nWar and Peace", 2, NULL},
                 {"First name\nAnn\n\nBob\nCy", 3, NULL},
                 {"Book\nThe Da Vinci Code\nEmma", 2, NULL},
                 {"Report\nName\nAnn", 2, "line 2 was read as a row"},
                 {"Member list\n\"\"\nFirst name\nAnn", 2, "line 3 was read as a row"},
                 {"By name\nName\nAnn", 2, "line 2 was read as a row"},
                 {"Sorted by name\nCustomer\nAnn", 2, "line 2 was read as a row"},
                 {"Customer names\nCustomer\nAnn", 2, "line 2 was read as a row"},
                 {"Full name\nAnn Lee\nBob\nCy Young", 3, NULL},
                 {"Customer list\n2026-03-01\n\nName\nAnn", 3, "line 4 was read as a row"},
                 {"Report is not ready yet", 0, "\"Report is not ready yet\" may be a message"}};

    FOR_EACH (at, cases) {
        struct memory memory = {bytes_string(at->text), SIZE_MAX, 0};
        struct pawl_diag diag = {0}, doubt = {0};
        struct buffer rows = {0};
        uint32_t count;
        const struct page_request request = {.rows_max = 10, .doubt = &doubt};

        assert_int_equal(pages_read(&memory, request, &rows, &count, &diag), PAWL_OK);
        assert_int_equal(count, at->total);
        assert_verdict(at->text, doubt.text[0] == '\0', doubt.text, at->doubt);
        buffer_done(&rows);
    }
}

static void test_the_missing_cells_of_a_short_row_are_null_on_request(void **state)
{
    (void)state;
    const struct page_request request = {.takes_short_rows = true};

    assert_string_equal(outcome_of("a;b\n1;;\nEnd", NULL, request),
                        "[{\"a\":\"1\",\"b\":\"\"},{\"a\":\"End\",\"b\":null}]");
    rejection_check("a;b\n1;2\n3;4;5", NULL, request, "line 3 has 3 cells");
    rejection_check("a;b\n1;2\nEnd", NULL, (struct page_request){0}, "shortRows");
}

/* Puts the next cell in place of each asterisk. */
static const char *filled(const char *layout, const char *const *cells)
{
    const char *text = "";
    for (; *layout != '\0'; layout++)
        text =
            *layout == '*' ? formatted("%s%s", text, *cells++) : formatted("%s%c", text, *layout);
    return text;
}

static void test_empty_rows_in_one_column_are_skipped(void **state)
{
    (void)state;
    static const char *const columns[][4] = {{"name", "Ann", "Bob", "Cy"},
                                             {"Full name", "Ann Lee", "Bob Day", "Cy Young"},
                                             {"id", "17", "18", "19"},
                                             {"E-mail", "a@b.c", "b@b.c", "c@b.c"}};
    static const char *const layouts[] = {
        "*\n*\n*\n*",        "*\n*\n\n*\n*\n",     "*\r\n*\r\n*\r\n\r\n*\r\n\r\n",
        "\n\n*\n*\n*\n*",    "*\n\n*\n\n*\n\n*",   "*\n\"\"\n*\n\"\"\n*\n*",
        "*;\n*;\n;\n*;\n*;", "\ufeff*\r*\r \r*\r*"};

    FOR_EACH (at, columns)
        FOR_EACH (layout, layouts) {
            struct pawl_diag doubt = {};
            const char *const *cell = *at;
            assert_string_equal(
                outcome_of(filled(*layout, cell), NULL, (struct page_request){.doubt = &doubt}),
                formatted("[{\"%s\":\"%s\"},{\"%s\":\"%s\"},{\"%s\":\"%s\"}]", cell[0], cell[1],
                          cell[0], cell[2], cell[0], cell[3]));
            assert_string_equal(doubt.text, "");
        }
}

static void test_no_encoding_is_guessed(void **state)
{
    (void)state;
    static const char *const names[][2] = {{"Müller", "CP1252"},    {"Sęk", "CP1250"},
                                           {"Иван", "CP1251"},      {"山田", "CP932"},
                                           {"Müller", "MACINTOSH"}, {"Ann", "UTF-16LE"}};

    FOR_EACH (at, names) {
        const char *text = formatted("a\n%s", (*at)[0]);
        rejection_check(text, (*at)[1], (struct page_request){0}, "or set 'encoding'");
        assert_string_equal(outcome_of(text, (*at)[1], (struct page_request){.encoding = (*at)[1]}),
                            formatted("[{\"a\":\"%s\"}]", (*at)[0]));
    }
    rejection_check("1\n\"\xfc\"", NULL, (struct page_request){.is_json_lines = true},
                    "line 2 is not UTF-8");
}

/* Release 0.8.0 has guessed this encoding. */
static void test_a_cursor_keeps_its_encoding(void **state)
{
    (void)state;
    struct memory memory = {BYTES_LITERAL("a\nAnn\nM\xfcller"), SIZE_MAX, 0};
    struct buffer cursor = {}, page = {};
    assert_int_equal(json_read(BYTES_LITERAL("{\"file\":\"f\",\"offset\":6,\"line\":2,\"rows\":1,"
                                             "\"total\":2,\"encoding\":\"WINDOWS-1252\","
                                             "\"delimiter\":\"\",\"names\":[\"a\"]}"),
                               NULL, &cursor, NULL),
                     PAWL_OK);

    const struct page_request request = {.source = {memory_read, &memory},
                                         .file_id = KEY("f"),
                                         .encoding = "utf-8",
                                         .rows_max = 1,
                                         .after = buffer_bytes(&cursor)};
    assert_int_equal(page_read(&request, &page, &(struct pawl_diag){}), PAWL_OK);
    assert_string_equal(json_of(value_map_part(buffer_bytes(&page), KEY("rows"))),
                        "[{\"a\":\"Müller\"}]");
    buffer_done(&cursor);
    buffer_done(&page);
}

static void test_json_lines(void **state)
{
    (void)state;
    const struct page_request request = {.is_json_lines = true};

    assert_string_equal(outcome_of("", NULL, request), "[]");
    assert_string_equal(
        outcome_of("{\"a\":0.12345678901234567890}\r\n \r\nnull\n[1]", NULL, request),
        "[{\"a\":\"0.12345678901234567890\"},null,[1]]");
    rejection_check("1\n2\n{", NULL, request, "line 3 is not one JSON value");
}

static void test_all_pages_together_read_the_file_a_few_times(void **state)
{
    (void)state;
    struct buffer content = {0}, rows = {0};
    struct pawl_diag diag = {0};
    const char *row = formatted("1,%s\n", repeated("x", 1000));
    uint32_t count;
    buffer_append(&content, "a,b\n", 4);
    for (size_t i = 0; i < 5000; i++)
        buffer_append(&content, row, strlen(row));

    struct memory memory = {buffer_bytes(&content), SIZE_MAX, 0};
    assert_int_equal(
        pages_read(&memory, (struct page_request){.rows_max = 10000}, &rows, &count, &diag),
        PAWL_OK);
    assert_int_equal(count, 5000);
    assert_in_range(memory.read_bytes, content.size, 3 * content.size);
    buffer_done(&content);
    buffer_done(&rows);
}

static void test_rows_are_written_for_a_spreadsheet(void **state)
{
    (void)state;
    static const char *const cases[][3] = {
        {"[{\"a\":1},{\"b\":[1,2],\"a\":null}]", "null", "\ufeffa,b\r\n1,\r\n,\"[1,2]\"\r\n"},
        {"[[\"=1+1\",\"+1\",\"@a\",\"\\t=a\",\"-a\",\"-1.50\",-2,\"a;=b\"]]", "[\"=h\"]",
         "\ufeff'=h\r\n'=1+1,'+1,'@a,\"'\t=a\",'-a,-1.50,-2,\"a;=b\"\r\n"},
        {"[{\"a\":\"\\\"\",\"b\":2,\"c\":3}]", "[\"b\",\"a\"]", "\ufeffb,a\r\n2,\"\"\"\"\r\n"},
        {"[]", "[\"a\"]", "\ufeffa\r\n"},
        {"[{\"a\":1}]", "[\"b\"]", "no row has the column 'b'"},
        {"[[1],2]", "null", "rows[1] must be a map or a list"},
        {"null", "null", "'rows' must be a list"}};

    FOR_EACH (at, cases) {
        struct buffer rows = {0}, options = {0};
        struct row_writer writer;
        struct pawl_diag diag = {0};
        assert_int_equal(json_read(bytes_string((*at)[0]), NULL, &rows, NULL), PAWL_OK);
        assert_int_equal(
            json_read(bytes_string(formatted("{\"columns\":%s}", (*at)[1])), NULL, &options, NULL),
            PAWL_OK);

        assert_int_equal(row_writer_init(&writer, buffer_bytes(&options), &diag), PAWL_OK);
        const enum pawl_error error = row_writer_add_all(&writer, buffer_bytes(&rows), &diag);
        buffer_append(&writer.text, "", 1);
        assert_string_equal(error == PAWL_OK ? (const char *)writer.text.data : diag.text,
                            (*at)[2]);
        buffer_done(&rows);
        buffer_done(&options);
        row_writer_done(&writer);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_a_sheet_gives_the_same_rows_however_it_is_saved),
        TEST(test_unusual_tables),
        TEST(test_the_name_of_the_first_column_finds_the_header_below_any_title),
        TEST(test_the_first_page_names_what_is_wrong_anywhere),
        TEST(test_empty_rows_in_one_column_are_skipped),
        TEST(test_no_encoding_is_guessed),
        TEST(test_a_cursor_keeps_its_encoding),
        TEST(test_json_lines),
        TEST(test_a_layout_that_clean_files_have_too_gives_a_doubt),
        TEST(test_the_missing_cells_of_a_short_row_are_null_on_request),
        TEST(test_all_pages_together_read_the_file_a_few_times),
        TEST(test_rows_are_written_for_a_spreadsheet)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
