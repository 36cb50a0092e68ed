pawl_room(trial
  ROOMS workflow query run rows definition expression proto)
