# A file for each kind of task.
pawl_room(tasks
  FOLDERS code .
  ROOMS run definition schema expression rows proto)
