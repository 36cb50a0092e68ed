package example.pawl.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a method of a bean the handler of a step type. The method takes the input, the {@link
 * example.pawl.Step}, both or neither, and returns the output. It is called through the bean's
 * proxy.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface PawlStep {
  /** The step type, which can contain ${...} placeholders. */
  String value();
}
