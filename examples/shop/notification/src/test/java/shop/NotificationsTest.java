package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import example.pawl.Client;
import example.pawl.Definition;
import example.pawl.test.PawlTest;
import example.pawl.test.TestNamespace;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.SpringBootTest;

@PawlTest
@Timeout(120)
@SpringBootTest
class NotificationsTest {
  private static final Definition<Object, Object> NOTIFY = Definition.untyped("notify");

  @Autowired private Client client;

  @Test
  void theCustomerIsNotified(TestNamespace namespace) {
    namespace.deploy(
        """
        document: { dsl: '1.0.3', namespace: shop, name: notify, version: '1.0.0' }
        do: [ { only: { call: notification.send } } ]\
        """);
    assertThat(client.execute(NOTIFY, new OrderTypes.NotificationSendInput("o-1", "t-1")))
        .isEqualTo(Map.of("messageId", "message-o-1"));
  }

  @Test
  void theClientRejectsWhatJsonCannotHold() {
    assertThatThrownBy(() -> client.start(NOTIFY, Map.of("a", Double.NaN)))
        .hasMessageContaining("JSON cannot hold NaN");
  }

  @Test
  void theServiceIsHealthy(@Autowired HealthIndicator pawlHealthIndicator) {
    await().forever().until(() -> Status.UP.equals(pawlHealthIndicator.health().getStatus()));
  }
}
