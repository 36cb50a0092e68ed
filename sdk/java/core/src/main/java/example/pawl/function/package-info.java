/**
 * Workflows that are written as code. Start with {@link example.pawl.function.WorkflowFunction}.
 */
@NullMarked
package example.pawl.function;

import org.jspecify.annotations.NullMarked;
