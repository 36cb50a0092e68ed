#include "client/pawl.h"

#define QUOTED(number)                    #number
#define VERSION_TEXT(major, minor, patch) QUOTED(major) "." QUOTED(minor) "." QUOTED(patch)

const char *pawl_version(void)
{
    return VERSION_TEXT(PAWL_VERSION_MAJOR, PAWL_VERSION_MINOR, PAWL_VERSION_PATCH);
}
