package example.pawl.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import example.pawl.Client;
import example.pawl.PawlException;
import example.pawl.test.PawlTest;
import example.pawl.test.TestNamespace;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** A transactional step that writes, and then throws a checked exception. */
@PawlTest
@Timeout(120)
class CheckedRollbackTest {
  static class Payments {
    @Autowired private JdbcTemplate database;

    @PawlStep("payment.charge")
    @Transactional(noRollbackFor = FileNotFoundException.class)
    void charge(Map<String, Boolean> input) throws IOException {
      database.update("insert into charges values (1)");
      throw input.get("named") ? new FileNotFoundException("form") : new IOException("printer");
    }
  }

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({"false, 0", "true, 1"})
  void itIsRolledBackUnlessARuleNamesIt(boolean isNamed, int rows, TestNamespace namespace)
      throws IOException {
    String text = Files.readString(Path.of("src/test/resources/workflows/pay.yaml"));
    Path definition =
        Files.writeString(folder.resolve("pay.yaml"), text.replace("shop", namespace.name()));

    new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(
                PawlAutoConfiguration.class,
                DataSourceAutoConfiguration.class,
                DataSourceTransactionManagerAutoConfiguration.class,
                JdbcTemplateAutoConfiguration.class,
                TransactionAutoConfiguration.class))
        .withBean(Payments.class)
        .withPropertyValues(
            "pawl.url=" + namespace.connection().url(),
            "pawl.token=" + namespace.connection().token(),
            "pawl.namespace=" + namespace.name(),
            "pawl.deploy=file:" + definition)
        .run(context -> {
          JdbcTemplate database = context.getBean(JdbcTemplate.class);
          Client client = context.getBean(Client.class);
          database.execute("create table charges (id int)");

          assertThrows(
              PawlException.class,
              () -> client.execute(ApplicationTest.PAY, Map.of("named", isNamed)));
          assertThat(database.queryForList("select id from charges")).hasSize(rows);
        });
  }
}
