#include "node/manual.h"

#include "node/settings.h"
#include "runtime/roff.h"

static void options_print(FILE *file)
{
    roff_item(file, "--config", "FILE", "Read settings from this YAML file");
    for (size_t i = 0; i < SETTING_COUNT; i++) {
        const struct setting *setting = &setting_table[i];
        const bool has_default = setting->preset[0] != '\0';
        char option[64], help[512];
        snprintf(option, sizeof option, "--%s", setting->name);
        snprintf(help, sizeof help, "%s%s%s%s", setting->help, has_default ? " (default: " : "",
                 setting->preset, has_default ? ")" : "");
        roff_item(file, option, setting->argument, help);
    }
    roff_item(file, "--check-config", NULL,
              "Validate the configuration, print the effective settings and exit");
    roff_item(file, "--version", NULL, "Print the version");
    roff_item(file, "--help", NULL, "Show help");
}

void manual_print(FILE *file)
{
    roff_begin(file, "pawld", 8, "Run one node of a pawl cluster");
    roff_heading(file, "SH", "SYNOPSIS");
    roff_command(file, "pawld --data DIR [OPTIONS]");
    roff_command(file, "pawld --config FILE [OPTIONS]");
    roff_heading(file, "SH", "DESCRIPTION");
    roff_text(file, "pawld stores, replicates and executes workflows. A new node waits until it "
                    "belongs to a cluster; see pawl-cluster(1). Its identity and state are in its "
                    "data directory. After a crash, restart it with the same command.\n\n"
                    "On SIGTERM or SIGINT, a leader transfers its role, and the node exits.");
    roff_heading(file, "SH", "OPTIONS");
    roff_text(file, "Each setting is also a key of the configuration file and an environment "
                    "variable: --listen-peer is listen-peer and PAWLD_LISTEN_PEER. An option "
                    "overrides a variable, and a variable overrides the file.");
    options_print(file);
    roff_heading(file, "SH", "EXIT STATUS");
    roff_text(file, "0 after a requested stop, 2 for an invalid setting, and another code for a "
                    "failure.");
    roff_end(file, "pawl(1), pawl-cluster(1), pawl-health(1)");
}
