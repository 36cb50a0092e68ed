package bank;

import example.pawl.Middleware;
import example.pawl.Once;
import example.pawl.Step;
import example.pawl.StepType;
import example.pawl.function.WorkflowFunction;
import example.pawl.spring.PawlStep;
import java.io.File;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The service of test_transactions.py, with Spring Boot. */
@SpringBootApplication(proxyBeanMethods = false)
public class Bank {
  public record Deposit(int amount) {}

  public record Receipt(String entry) {}

  private static final StepType<String, List<Receipt>> CARELESS = new StepType<>("careless") {};

  private final DataSource dataSource;
  private final TransactionTemplate transactions;

  Bank(DataSource dataSource, TransactionTemplate transactions) {
    this.dataSource = dataSource;
    this.transactions = transactions;
  }

  public static void main(String[] args) {
    SpringApplication.run(Bank.class, args);
  }

  private static void reach(String point) {
    System.out.println("reached " + point);
    while (new File(System.getenv("GATES"), point).exists()) {
      LockSupport.parkNanos(10_000_000);
    }
  }

  /** The worker has to deploy this function when the application starts. */
  @Bean
  static WorkflowFunction<Void, Void> idle() {
    return new WorkflowFunction<>("idle", "2.0.0", (ctx, input) -> null) {};
  }

  @Bean
  static Middleware aroundHandler() {
    return (step, next) -> {
      reach("begun");
      Object output = next.call(step);
      reach("committed");
      return output;
    };
  }

  private static Receipt book(DataSource source, int amount) {
    String entry = UUID.randomUUID().toString();
    new JdbcTemplate(source).update("insert into entries values (?, ?)", entry, amount);
    reach("written");
    if (amount < 0) {
      throw new ArithmeticException("the amount is negative");
    }
    return new Receipt(entry);
  }

  @PawlStep("deposit")
  public Receipt deposit(Deposit deposit, Step step) {
    return Once.run(dataSource, step, Receipt.class, _ -> book(dataSource, deposit.amount()));
  }

  @PawlStep("fallible")
  public void fallible(String failure, Step step) {
    book(dataSource, 1);
    try {
      Once.run(dataSource, step, Receipt.class, _ -> fail(failure));
    } catch (RuntimeException | AssertionError e) {
      System.out.println("ignored: " + e + ", interrupted: " + Thread.interrupted());
    }
    book(dataSource, 3);
  }

  private Receipt fail(String failure) {
    book(dataSource, 2);
    switch (failure) {
      case "database" -> book(dataSource, 1001);
      case "fatal" -> throw new AssertionError("declined");
      case "interrupt" -> Thread.currentThread().interrupt();
      default -> {}
    }
    throw new ArithmeticException("declined");
  }

  private static void failSilently(DataSource source) {
    try {
      book(source, 1001);
    } catch (DataAccessException e) {
      System.out.println("ignored: " + e);
    }
  }

  @PawlStep("careless")
  public void careless(String mistake, Step step) {
    Once.Work<List<Receipt>> work =
        connection -> {
          var source = new SingleConnectionDataSource(connection, true);
          Receipt receipt = book(source, 1);
          if ("ignored failure".equals(mistake)) {
            failSilently(source);
          } else if ("late failure".equals(mistake)) {
            TransactionSynchronizationManager.registerSynchronization(
                new TransactionSynchronization() {
                  @Override
                  public void beforeCommit(boolean isReadOnly) {
                    failSilently(dataSource);
                  }
                });
          }
          return List.of(receipt);
        };

    if ("open transaction".equals(mistake)) {
      transactions.executeWithoutResult(_ -> Once.run(dataSource, step, CARELESS, work));
    } else if ("two calls".equals(mistake)) {
      // Spring has no manager for this data source, so the helper uses only JDBC.
      var plain = new DelegatingDataSource(dataSource);
      System.out.println(Once.run(plain, step, CARELESS, work).getFirst().entry());
    }
    Once.run(dataSource, step, CARELESS, work);
  }
}
