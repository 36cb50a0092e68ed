/** Converts the application's values with Jackson. It is not part of the API. */
@NullMarked
package example.pawl.internal.codec;

import org.jspecify.annotations.NullMarked;
