pawl_test(workflow_explore_test SOURCES explore_test.c actions.c books.c fingerprint.c function.c
  mutants.c operator.c oracle.c rows.c search.c shapes.c state.c ../support/inspect.c
  ROOMS workflow LIBRARIES support_workflow ARGS --depth 1 */* */child/steps)
add_dependencies(searches workflow_explore_test)

file(STRINGS traces.txt traces REGEX "^[a-z]")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS traces.txt)
foreach(trace IN LISTS traces)
  separate_arguments(trace)
  list(POP_FRONT trace name)
  add_test(NAME workflow_explore_trace_${name} COMMAND workflow_explore_test --replay ${trace})
endforeach()

# explore(NAME LABELS ARGUMENT...). README.md summarises these bounds.
function(explore name labels)
  add_test(NAME workflow_explore_${name} COMMAND workflow_explore_test ${ARGN})
  set_tests_properties(workflow_explore_${name} PROPERTIES LABELS "${labels}" TIMEOUT 3600)
endfunction()

set(common reject,doubt,lose,late,timeout,cancel,retry,pause)
set(answers lose,timeout,decline,late,deny,unbegun,cancel)
set(few doubt,cancel,retry)
set(cheap "!(fn-*)") # the contents other than the functions that catch errors
set(siblings "*-*")  # the wrappers with a child, a compensation or a wait in another branch
set(basic "!(*-*)")  # the other wrappers
set(endings stop,late-stop,crash,proxy,expire,refuse)

# The gate. These are too slow for the sanitizers.
explore(wrapped "heavy;plain" --depth 1 "*/${basic}/*")
explore(pairs "heavy;plain" --depth 2 */* "*/@(child|saga)/@(once|commit)"
  "*/@(timeout|retry|catch|tidy|pause|wipe)/steps" "safe/@(child|extend|fork|saga)/final"
  safe/fork/extend/final "safe/request/@(steps|final)")
explore(triples "heavy;plain" --depth 3 safe/commit
  --only ${common} */* "*/@(child|saga|timeout|retry)/@(once|commit)"
  --only doubt,reject,cancel "safe/@(child|saga)/@(catch|fork)/final")
explore(answers "heavy;plain" --depth 3 --only ${answers} */*
  "*/!(*-*|batch|loop|jump|request)/@(once|result)" "*/saga/timeout/${cheap}")
explore(long "heavy;plain" --depth 5 --only ${few} "*/${cheap}")
explore(yields "heavy;plain" --depth 3 --only yield,reject,cancel,retry */*)
explore(endings "heavy;plain" --depth 2 --only ${endings},lose,timeout,cancel */*
  "*/@(catch|saga)/timeout/@(once|steps|final|function)" "*/@(child|retry|race|catch)/once")
explore(siblings "heavy;plain" --depth 0 "*/${siblings}/*"
  --depth 1 "*/${siblings}/@(once|commit|final)"
  --only reject,doubt,accept,cancel "safe/@(undo|saga|extend)/${siblings}/@(commit|final)"
  --only reject,doubt,timeout,cancel "safe/saga/timeout/${siblings}/@(steps|final)"
  --only timeout "plain/retry/timeout/child/${siblings}/once"
  "plain/retry/timeout/child/*-child/child/once"
  --depth 3 --only reject,give-up,cancel "safe/${siblings}/final")

# The release part `explore`.
explore(release_nested search --depth 1 --every 13 "*/${basic}/${basic}/${cheap}")
explore(release_pairs search --depth 2 "*/!(*-*|sweep|loop|batch|jump)/${cheap}")
explore(release_pairs_sampled search --depth 2 --every 5 "*/!(*-*|batch)/${cheap}")
explore(release_triples search --depth 3 */*)
explore(release_commit search --depth 4 safe/commit)
explore(release_final search --depth 4 safe/final)
explore(release_long search --depth 6 --only ${few} "*/${cheap}"
  --only lose,decline,late,unbegun,deny,cancel "*/@(steps|once|result|final|function)"
  --only reject,cancel,retry,delete */child/once
  --only doubt,timeout,cancel,settle safe/saga/timeout/final)
explore(release_forks search
  --depth 4 --only fork,move,cancel,settle "safe/@(commit|function|eager)" plain/once)
explore(release_doubts search --depth 3 --only lose,doubt,timeout,cancel,give-up,reject
  "safe/${basic}/final*"
  "safe/@(catch|saga|timeout)/@(timeout|fork|retry|pause|child|extend)/final")
explore(release_deep search --depth 3
  --only ${common} "*/!(*-*|batch|loop|jump)/@(once|commit|function)" --depth 4 "*/${cheap}")
explore(release_answers search --depth 3 --only ${answers} "*/!(*-*|batch)/${cheap}")
explore(release_endings search --depth 1 --only ${endings} "*/*/*"
  --depth 3 --only ${endings},lose,timeout,cancel
  "*/@(catch|saga)/timeout/@(once|final|function)")
explore(release_siblings search --depth 1 "*/${siblings}/${cheap}"
  --only timeout,doubt,accept "plain/retry/timeout/child/${siblings}/once"
  "plain/retry/timeout/child/${siblings}/child/once"
  --depth 2 --only ${common} "safe/${siblings}/@(once|commit|final)"
  --only reject,doubt,timeout,cancel "safe/saga/timeout/${siblings}/@(steps|final)")
explore(release_children search
  --depth 3 --only reject,retry,delete,doubt,settle,cancel "*/@(child|tidy)/@(child|mixed)/once"
  --depth 4 --only reject,pause,retry,cancel */mixed/steps
  --depth 3 --only reject,cancel,fork plain/wipe/sweep/child/steps
  --depth 5 --only reject,timeout,quarantine,retry,cancel plain/timeout/saga/fork/child/once)

if(PAWL_MUTANTS)
  explore(mutants_killed "heavy;plain" --mutants)
endif()

if(NOT PAWL_FUZZ)
  add_test(NAME workflow_explore_census COMMAND ${PAWL_PYTHON} -B
    ${CMAKE_CURRENT_SOURCE_DIR}/census_test.py $<TARGET_FILE:workflow_explore_test>
    ${PROJECT_SOURCE_DIR})
  set_tests_properties(workflow_explore_census PROPERTIES LABELS "heavy;plain")
endif()
