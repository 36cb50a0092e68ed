/** The client and the worker of the pawl workflow engine. */
@NullMarked
package example.pawl;

import org.jspecify.annotations.NullMarked;
