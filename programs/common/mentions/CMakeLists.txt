pawl_room(mentions ROOMS resources client proto)
