package shop;

import example.pawl.Step;
import example.pawl.spring.PawlStep;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import shop.OrderTypes.NotificationSendInput;
import shop.OrderTypes.NotificationSendOutput;

/** The notification service: it tells the customer that the order has shipped. */
@SpringBootApplication
public class Notifications {
  private final Map<String, NotificationSendOutput> sent = new ConcurrentHashMap<>();

  @PawlStep("notification.send")
  NotificationSendOutput send(NotificationSendInput notice, Step step) {
    // A step can arrive twice, and then has the same key.
    return sent.computeIfAbsent(
        step.idempotencyKey(),
        key -> {
          System.out.println(
              "notified the customer of " + notice.orderId() + ": " + notice.tracking());
          return new NotificationSendOutput("message-" + notice.orderId());
        });
  }

  public static void main(String[] words) {
    SpringApplication.run(Notifications.class, words);
  }
}
