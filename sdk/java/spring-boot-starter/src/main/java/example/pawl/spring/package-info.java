/** The auto-configuration for Spring Boot. */
@NullMarked
package example.pawl.spring;

import org.jspecify.annotations.NullMarked;
