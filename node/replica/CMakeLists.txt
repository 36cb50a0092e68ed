pawl_room(replica
  ROOMS raft workflow backup store log proto)
