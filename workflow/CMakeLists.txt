add_subdirectory(regex)
add_subdirectory(expression)
add_subdirectory(schema)
add_subdirectory(gate)
add_subdirectory(definition)
add_subdirectory(rows)
add_subdirectory(filter)
add_subdirectory(run)
add_subdirectory(tasks)
add_subdirectory(query)

pawl_room(workflow
  ROOMS query tasks run rows gate proto)
add_subdirectory(trial)
