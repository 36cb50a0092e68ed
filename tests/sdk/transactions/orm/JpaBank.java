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
import java.sql.Connection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** The service of test_transactions.py, with Spring Boot and Hibernate. */
@SpringBootApplication(proxyBeanMethods = false)
public class JpaBank {
  public record Deposit(int amount) {}

  public record Receipt(String entry) {}

  public record Plan(String mistake, List<Integer> amounts) {}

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

  private Connection connection() {
    return DataSourceUtils.getConnection(dataSource);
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
  @Transactional
  public Receipt deposit(Deposit deposit, Step step) {
    return Once.run(connection(), step, Receipt.class, () -> book(deposit.amount()));
  }

  /** Catches the work's error outside the transaction, as the guide says. */
  @PawlStep("careless")
  public void careless(Plan plan, Step step) throws Exception {
    if ("no transaction".equals(plan.mistake())) {
      try (var connection = dataSource.getConnection()) {
        Once.run(connection, step, Receipt.class, () -> book(1));
      }
    }

    try {
      transactions.executeWithoutResult(status -> {
        for (int amount : plan.amounts()) {
          Once.run(connection(), step, Receipt.class, () -> book(amount));
        }
        if ("no commit".equals(plan.mistake())) {
          status.setRollbackOnly();
        }
      });
    } catch (ArithmeticException e) {
      System.out.println("ignored: " + e.getMessage());
    }
  }

  @PawlStep("fallible")
  @Transactional
  public void fallible(String failure, Step step) {
    Entry own = add(0);
    try {
      Once.run(connection(), step, Receipt.class, () -> fail(failure, own));
    } catch (RuntimeException | AssertionError e) {
      System.out.println("ignored: " + e);
    }
    own.amount += 1;
    add(3);
  }

  private Receipt fail(String failure, Entry own) {
    Runnable query = () -> entities.createQuery("from Entry", Entry.class).getResultList();
    JdbcTemplate jdbc = new JdbcTemplate(dataSource);
    switch (failure) {
      case "read" -> query.run();
      case "jdbc" -> jdbc.update("insert into entries values ('jdbc', 2)");
      case "database" -> jdbc.update("insert into entries values ('jdbc', 1001)");
      case "persisted" -> add(2);
      case "removed" -> entities.remove(own);
      default -> own.amount = 20;
    }

    switch (failure) {
      case "flushed" -> entities.flush();
      case "queried" -> query.run();
      case "fatal" -> throw new AssertionError("declined");
      default -> {}
    }
    throw new ArithmeticException("declined");
  }
}
