add_subdirectory(common)
add_subdirectory(kafka)
add_subdirectory(stats)
add_subdirectory(traces)
