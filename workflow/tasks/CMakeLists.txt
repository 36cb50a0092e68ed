# A file for each kind of task.
pawl_room(tasks
  ROOMS run definition expression rows proto)
