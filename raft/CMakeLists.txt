pawl_room(raft)
