#include "programs/common/results/file_name.h"

#include <strings.h>

#include "programs/common/resources/document.h"

/* No text is a file of one of these formats. */
static const char *const binary_extensions[] = {".docx", ".gz",   ".ods", ".parquet", ".xlsb",
                                                ".xlsm", ".xlsx", ".zip", NULL};
/* Text can be one, but CSV cannot. Word and Excel open HTML and XML under their older names. */
static const char *const text_extensions[] = {".doc", ".htm", ".html", ".json", ".pdf",
                                              ".xls", ".xml", ".yaml", ".yml",  NULL};

/* Returns the one of `extensions` in which the name ends, or NULL. */
static const char *extension_find(struct bytes name, const char *const *extensions)
{
    for (; *extensions != NULL; extensions++) {
        const size_t size = strlen(*extensions);
        if (name.size >= size &&
            strncasecmp((const char *)name.data + name.size - size, *extensions, size) == 0)
            return *extensions;
    }
    return NULL;
}

enum pawl_error file_name_check_rows(struct bytes options, struct pawl_diag *diag)
{
    const struct bytes name = value_map_string(options, BYTES_LITERAL("name"));
    const struct bytes delimiter = value_map_string(options, BYTES_LITERAL("delimiter"));

    if (extension_find(name, NAMES(".tsv")) != NULL && !bytes_equal(delimiter, BYTES_LITERAL("\t")))
        return diag_fail(diag, PAWL_E_INVALID,
                         "a file named *.tsv would have no tabs; set 'delimiter' to a tab, or name "
                         "it *.csv");

    const char *extension = extension_find(name, binary_extensions);
    if (extension == NULL)
        extension = extension_find(name, text_extensions);
    if (extension == NULL)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID,
                     "a file named *%s would be CSV; name it *.csv, which spreadsheets open, or "
                     "*.jsonl for JSON Lines",
                     extension);
}

enum pawl_error file_name_check_text(struct bytes name, struct bytes text, struct pawl_diag *diag)
{
    const char *extension = extension_find(name, binary_extensions);
    if (extension == NULL && !bytes_have_prefix(text, BYTES_LITERAL("%PDF-")))
        extension = extension_find(name, NAMES(".pdf"));

    if (extension == NULL)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID,
                     "a file named *%s would be plain text; name it after its content, or pass "
                     "encoded bytes as '$base64'",
                     extension);
}
