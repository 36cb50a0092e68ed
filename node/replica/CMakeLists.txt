pawl_room(replica
  FOLDERS base membership io sessions consensus maintenance chaos requests remote admin .
  ROOMS raft workflow time backup store log proto)
