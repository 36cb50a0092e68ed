package example.pawl.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives each test a new namespace in a "pawl dev" that only this JVM uses. A test can have
 * parameters of the types {@link TestNamespace}, Client, Worker and {@link Sandbox}. In a Spring
 * test, the class and its application context share one namespace.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(PawlExtension.class)
public @interface PawlTest {
  /** Can be "safe", and has no effect. */
  String defaults() default "";
}
