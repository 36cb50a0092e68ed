"""Generates functions from pairs of features, runs them in each sandbox, and judges them."""
