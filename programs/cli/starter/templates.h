/* The files of examples/starter, which the build embeds. */
#ifndef PAWL_CLI_STARTER_TEMPLATES_H
#define PAWL_CLI_STARTER_TEMPLATES_H

struct starter_file {
    const char *layer; /* "common", "yaml", a language, or a language and "-code"; NULL ends */
    const char *path;  /* within the project */
    const char *text;
};
extern const struct starter_file starter_files[];

#endif
