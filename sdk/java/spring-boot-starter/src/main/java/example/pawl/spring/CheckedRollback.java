package example.pawl.spring;

import java.lang.reflect.Method;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Spring commits after a checked exception, but the step fails, so a retry would write again. This
 * advice rolls back instead.
 */
record CheckedRollback(Class<?> target, Method method, TransactionAttribute rules)
    implements MethodInterceptor {
  /** Adds the advice as the innermost one, so that it runs inside the transaction. */
  static void install(Object bean, Class<?> target, Method method) {
    if (!(bean instanceof Advised proxy) || proxy.isFrozen()) {
      return;
    }
    for (Advisor advisor : proxy.getAdvisors()) {
      TransactionAttributeSource source =
          advisor.getAdvice() instanceof TransactionAspectSupport transactions
              ? transactions.getTransactionAttributeSource()
              : null;
      TransactionAttribute rules =
          source == null ? null : source.getTransactionAttribute(method, target);
      if (rules != null && !rules.isReadOnly()) {
        proxy.addAdvice(new CheckedRollback(target, method, rules));
        return;
      }
    }
  }

  @Override
  public @Nullable Object invoke(MethodInvocation call) throws Throwable {
    try {
      return call.proceed();
    } catch (Exception error) {
      if (AopUtils.getMostSpecificMethod(call.getMethod(), target).equals(method)
          && commitsByDefault(error)) {
        TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
      }
      throw error;
    }
  }

  private boolean commitsByDefault(Exception error) {
    boolean hasRule =
        rules instanceof RuleBasedTransactionAttribute listed
            && listed.getRollbackRules().stream().anyMatch(rule -> rule.getDepth(error) >= 0);
    return !hasRule
        && !rules.rollbackOn(error)
        && TransactionSynchronizationManager.isActualTransactionActive()
        && !TransactionAspectSupport.currentTransactionStatus().isRollbackOnly();
  }
}
