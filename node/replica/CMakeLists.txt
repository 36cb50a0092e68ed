pawl_room(replica
  FOLDERS base membership io sessions consensus maintenance requests remote admin .
  ROOMS raft workflow backup store log proto)
