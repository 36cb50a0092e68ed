/** The implementation. Nothing here is a part of the API. */
@NullMarked
package example.pawl.internal;

import org.jspecify.annotations.NullMarked;
