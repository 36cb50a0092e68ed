pawl_room(replica
  FOLDERS base membership io sessions consensus maintenance requests admin .
  ROOMS raft workflow backup store log proto)
