"""`@pawl.workflow`, which generates a definition from `uses`. This folder is frozen: it must keep
the released programs and their open runs working. New features belong in `_function`."""
