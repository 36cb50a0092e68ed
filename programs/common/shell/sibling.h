/* Programs that are installed with this one. */
#ifndef PAWL_CLI_SIBLING_H
#define PAWL_CLI_SIBLING_H

enum { SIBLING_PATH_BYTES = 4096 };

/* Become the one that words[0] names: that beside this program, or else the first on the path.
 * Returns where there is none. */
void sibling_become(char *const *words);

/* Where the one of that name is: beside this program, or else just its name. */
void sibling_find(const char *name, char path_out[SIBLING_PATH_BYTES]);

/* Finds a program such as rclone: the pinned one in PREFIX/lib/pawl, or else one beside this
 * program or on the path. Returns false if there is none. */
bool sibling_find_tool(const char *name, char path_out[SIBLING_PATH_BYTES]);

#endif
