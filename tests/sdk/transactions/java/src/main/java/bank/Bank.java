package bank;

import example.pawl.Middleware;
import example.pawl.Once;
import example.pawl.Step;
import example.pawl.StepType;
import example.pawl.function.WorkflowFunction;
import example.pawl.spring.PawlStep;
import java.io.File;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.annotation.Transactional;

/** The service of test_transactions.py, with Spring Boot. */
@SpringBootApplication(proxyBeanMethods = false)
public class Bank {
  public record Deposit(int amount) {}

  public record Receipt(String entry) {}

  public record Plan(String mistake, List<Integer> amounts) {}

  private static final StepType<Plan, List<Receipt>> CARELESS = new StepType<>("careless") {};

  private final DataSource dataSource;

  Bank(DataSource dataSource) {
    this.dataSource = dataSource;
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
  @Transactional
  public Receipt deposit(Deposit deposit, Step step) {
    var connection = DataSourceUtils.getConnection(dataSource);
    return Once.run(connection, step, Receipt.class, () -> book(dataSource, deposit.amount()));
  }

  @PawlStep("fallible")
  @Transactional
  public void fallible(String failure, Step step) {
    book(dataSource, 1);
    try {
      Once.run(DataSourceUtils.getConnection(dataSource), step, Receipt.class, () -> fail(failure));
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

  @PawlStep("careless")
  public void careless(Plan plan, Step step) throws SQLException {
    try (var connection = dataSource.getConnection()) {
      connection.setAutoCommit("no transaction".equals(plan.mistake()));
      var source = new SingleConnectionDataSource(connection, true);
      try {
        for (int amount : plan.amounts()) {
          var receipts = Once.run(connection, step, CARELESS, () -> List.of(book(source, amount)));
          System.out.println(receipts.get(0).entry());
        }
      } catch (ArithmeticException e) {
        System.out.println("ignored: " + e.getMessage());
      }

      if (!"no commit".equals(plan.mistake())) {
        connection.commit();
      }
    }
  }
}
