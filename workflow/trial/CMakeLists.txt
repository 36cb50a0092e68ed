pawl_room(trial
  ROOMS workflow query run rows definition schema expression proto)
