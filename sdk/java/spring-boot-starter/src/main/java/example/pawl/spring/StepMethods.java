package example.pawl.spring;

import example.pawl.Middleware;
import example.pawl.Step;
import example.pawl.StepException;
import example.pawl.Worker;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Finds the {@link PawlStep} methods of all beans, and turns them into handlers. */
final class StepMethods {
  private static final boolean HAS_TRANSACTIONS =
      ClassUtils.isPresent(
          "org.springframework.transaction.TransactionManager", StepMethods.class.getClassLoader());

  private StepMethods() {}

  /** Returns whether the worker has a handler, which a bean may also have registered itself. */
  static boolean register(
      ConfigurableListableBeanFactory beans, Set<String> disabled, Worker worker) {
    Map<String, Method> found = new TreeMap<>();
    for (String name : beans.getBeanNamesForType(Object.class)) {
      Class<?> target =
          ScopedProxyUtils.isScopedTarget(name)
              ? null
              : AutoProxyUtils.determineTargetClass(beans, name);
      if (target == null || !AnnotationUtils.isCandidateClass(target, PawlStep.class)) {
        continue;
      }
      MethodIntrospector.MetadataLookup<PawlStep> lookup =
          method -> AnnotatedElementUtils.findMergedAnnotation(method, PawlStep.class);
      MethodIntrospector.selectMethods(target, lookup)
          .forEach((method, annotation) -> {
            String type = beans.resolveEmbeddedValue(annotation.value());
            Method other = found.put(type, method);
            require(other == null, method, "has the step type " + type + ", like " + other);
            if (!disabled.contains(type)) {
              Object bean = beans.getBean(name);
              worker.handle(type, handler(bean, target, method));
              if (HAS_TRANSACTIONS) {
                CheckedRollback.install(bean, target, method);
              }
            }
          });
    }
    List<String> unknown = disabled.stream().filter(type -> !found.containsKey(type)).toList();
    if (!unknown.isEmpty()) {
      throw new IllegalStateException(
          "pawl.worker.disabled-steps has "
              + unknown
              + ", but the step types are "
              + found.keySet());
    }
    return !worker.stepTypes().isEmpty();
  }

  private static Middleware.Next handler(Object bean, Class<?> target, Method method) {
    Type[] parameters =
        Arrays.stream(method.getGenericParameterTypes())
            .map(type -> GenericTypeResolver.resolveType(type, target))
            .toArray(Type[]::new);
    require(
        Arrays.stream(parameters).filter(type -> type != Step.class).count() <= 1,
        method,
        "has more than one parameter for the input");
    require(
        !isAsynchronous(target, method),
        method,
        "is asynchronous; wait for the result in the method, or detach the step");
    boolean bypassesProxy =
        (method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL)) != 0;
    require(
        !bypassesProxy || !AopUtils.isAopProxy(bean),
        method,
        "would bypass the proxy of its bean; it must not be private, static or final");
    Method invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
    ReflectionUtils.makeAccessible(invocable);
    return step -> {
      Object[] arguments =
          Arrays.stream(parameters)
              .map(type -> type == Step.class ? step : step.input(type))
              .toArray();
      try {
        return invocable.invoke(bean, arguments);
      } catch (InvocationTargetException e) {
        throw translate(e.getCause());
      }
    };
  }

  private static boolean isAsynchronous(Class<?> target, Method method) {
    Class<?> result = method.getReturnType();
    return Future.class.isAssignableFrom(result)
        || CompletionStage.class.isAssignableFrom(result)
        || ReactiveAdapterRegistry.getSharedInstance().getAdapter(result) != null
        || AnnotatedElementUtils.hasAnnotation(method, Async.class)
        || AnnotatedElementUtils.hasAnnotation(target, Async.class);
  }

  /** Bean Validation is optional, so its exception is recognised by name. */
  private static Exception translate(Throwable error) {
    if (error instanceof Error fatal) {
      throw fatal;
    }
    if ("jakarta.validation.ConstraintViolationException".equals(error.getClass().getName())) {
      return new StepException("validation", error.getMessage(), error).status(400).nonRetryable();
    }
    return error instanceof Exception exception ? exception : new InvocationTargetException(error);
  }

  private static void require(boolean condition, Method method, String fault) {
    if (!condition) {
      throw new IllegalStateException(
          "the @PawlStep method " + ClassUtils.getQualifiedMethodName(method) + " " + fault);
    }
  }
}
