pawl_room(authoring
  ROOMS trial shape tasks definition expression time runtime proto)
