"""Imitates a container whose first process reaps no orphans, so that they stay zombies."""
import sys

# Put these words before a program that waits only for its own children. It adopts their orphans.
ADOPTING_ORPHANS = (sys.executable, '-c', """
import ctypes, os, sys
PR_SET_CHILD_SUBREAPER = 36
assert ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) == 0
os.execvp(sys.argv[1], sys.argv[1:])
""")
