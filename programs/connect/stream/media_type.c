#include "programs/connect/stream/media_type.h"

#include <string.h>
#include <strings.h>

const char *media_type_of(const char *name)
{
    static const char *const types[][2] = {
        {".csv", "text/csv"},
        {".docx", "application/vnd.openxmlformats-officedocument.wordprocessingml.document"},
        {".gif", "image/gif"},
        {".gz", "application/gzip"},
        {".html", "text/html"},
        {".jpeg", "image/jpeg"},
        {".jpg", "image/jpeg"},
        {".json", "application/json"},
        {".jsonl", "application/x-ndjson"},
        {".pdf", "application/pdf"},
        {".png", "image/png"},
        {".txt", "text/plain"},
        {".webp", "image/webp"},
        {".xlsx", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"},
        {".xml", "application/xml"},
        {".zip", "application/zip"}};
    const char *extension = strrchr(name, '.');

    for (size_t i = 0; extension != NULL && i < sizeof types / sizeof *types; i++)
        if (strcasecmp(extension, types[i][0]) == 0)
            return types[i][1];
    return "";
}
