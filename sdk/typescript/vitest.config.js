// No test measures speed, so a busy machine must not fail one.
export default { test: { testTimeout: 120_000, hookTimeout: 120_000 } };
