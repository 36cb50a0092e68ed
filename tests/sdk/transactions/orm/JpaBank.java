package bank;

import example.pawl.Middleware;
import example.pawl.Once;
import example.pawl.Step;
import example.pawl.spring.PawlStep;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.io.File;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** The service of test_transactions.py, with Spring Boot and Hibernate. */
@SpringBootApplication(proxyBeanMethods = false)
public class JpaBank {
  public record Deposit(int amount) {}

  public record Receipt(String entry) {}

  @Entity(name = "Entry")
  @Table(name = "entries")
  public static class Entry {
    @Id String entry = UUID.randomUUID().toString();
    int amount;
  }

  private final DataSource dataSource;
  private final EntityManager entities;
  private final TransactionTemplate transactions;

  JpaBank(DataSource dataSource, EntityManager entities, TransactionTemplate transactions) {
    this.dataSource = dataSource;
    this.entities = entities;
    this.transactions = transactions;
  }

  public static void main(String[] args) {
    SpringApplication.run(JpaBank.class, args);
  }

  private static void reach(String point) {
    System.out.println("reached " + point);
    while (new File(System.getenv("GATES"), point).exists()) {
      LockSupport.parkNanos(10_000_000);
    }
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

  private Entry add(int amount) {
    Entry row = new Entry();
    row.amount = amount;
    entities.persist(row);
    return row;
  }

  private Receipt book(int amount) {
    Entry row = add(amount);
    reach("written");
    if (amount < 0) {
      throw new ArithmeticException("the amount is negative");
    }
    return new Receipt(row.entry);
  }

  @PawlStep("deposit")
  public Receipt deposit(Deposit deposit, Step step) {
    return Once.run(dataSource, step, Receipt.class, _ -> book(deposit.amount()));
  }

  @PawlStep("careless")
  public void careless(String mistake, Step step) {
    Once.Work<Receipt> work =
        _ -> {
          if ("ignored failure".equals(mistake)) {
            try {
              new JdbcTemplate(dataSource).update("insert into entries values ('jdbc', 1001)");
            } catch (DataAccessException e) {
              System.out.println("ignored: " + e);
            }
          }
          return book(1);
        };

    if ("open transaction".equals(mistake)) {
      transactions.executeWithoutResult(_ -> Once.run(dataSource, step, Receipt.class, work));
    } else if ("two calls".equals(mistake)) {
      Once.run(dataSource, step, Receipt.class, work);
    }
    Once.run(dataSource, step, Receipt.class, work);
  }

  @PawlStep("fallible")
  public void fallible(String failure, Step step) {
    transactions.executeWithoutResult(_ -> add(1));
    try {
      Once.run(dataSource, step, Receipt.class, _ -> fail(failure));
    } catch (RuntimeException | AssertionError e) {
      transactions.executeWithoutResult(_ -> add(3));
    }
  }

  private Receipt fail(String failure) {
    add(2);
    switch (failure) {
      case "jdbc" -> new JdbcTemplate(dataSource).update("insert into entries values ('jdbc', 2)");
      case "flushed" -> entities.flush();
      case "fatal" -> throw new AssertionError("declined");
      case "database" -> {
        return book(1001); // fails only when the commit flushes it
      }
      default -> {}
    }
    throw new ArithmeticException("declined");
  }
}
