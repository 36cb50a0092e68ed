/** Helpers for the JUnit tests of programs that use pawl. */
@NullMarked
package example.pawl.test;

import org.jspecify.annotations.NullMarked;
