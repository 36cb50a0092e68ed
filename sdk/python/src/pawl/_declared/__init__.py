"""What functions await: declarations, operations and checks of values."""
