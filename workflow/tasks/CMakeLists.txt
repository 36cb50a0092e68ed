# A file for each kind of task.
pawl_room(tasks
  FOLDERS code people .
  ROOMS run definition expression rows proto)
