pawl_test(node_identity_test SOURCES identity_test.c ROOMS cluster)
pawl_test(node_founding_test SOURCES founding_test.c ROOMS cluster)
pawl_test(node_joining_test SOURCES joining_test.c ROOMS cluster)
pawl_test(node_peers_test SOURCES peers_test.c ROOMS cluster TIMEOUT 600)
