# Adds up how many runs had each workload, from the output of any number of simulator batches.
# Exits with 1 if a workload had no run.
$1 == "workload" {
    if (!($2 in runs))
        names[++count] = $2
    runs[$2] += $3
}

END {
    for (i = 1; i <= count; i++) {
        printf "%8d runs with %s\n", runs[names[i]], names[i]
        # A short hunt may not draw the expensive workload, which sim_seeds_overflow forces.
        if (runs[names[i]] == 0 && names[i] != "overflow")
            missing = missing " " names[i]
    }
    if (count == 0)
        missing = " any workload"
    if (missing != "") {
        print "FAILED: no run had" missing
        exit 1
    }
}
