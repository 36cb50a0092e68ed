/** The runtime of functions. It is not part of the API, and can change in any release. */
@NullMarked
package example.pawl.internal.function;

import org.jspecify.annotations.NullMarked;
