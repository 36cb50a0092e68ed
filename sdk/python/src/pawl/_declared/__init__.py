"""What both kinds of function share: declarations, operations and checks of values."""
