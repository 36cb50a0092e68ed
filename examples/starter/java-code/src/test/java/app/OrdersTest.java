package app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import example.pawl.Client;
import example.pawl.Worker;
import example.pawl.test.PawlTest;
import example.pawl.test.Sandbox;
import java.math.BigDecimal;
import java.util.List;
import org.junit.jupiter.api.Test;

@PawlTest
class OrdersTest {
  static Orders.Cart cart(int amount) {
    return new Orders.Cart("book", BigDecimal.valueOf(amount), "1 Main St");
  }

  @Test
  void anOrderThatIsNeverApprovedIsRefunded(Sandbox box) { // the real engine, without waiting
    box.register(Orders.ORDER);
    box.handle(Orders.RESERVE, (item, step) -> null).handle(Orders.CHARGE, (amount, step) -> "p-1");

    assertNull(box.start(Orders.ORDER, cart(900)).result().shippedTo());
    assertEquals(
        List.of("reserve", "charge", "refund", "release"),
        box.calls().stream().map(Sandbox.StepCall::type).toList());
  }

  @Test
  void anOrderShipsAndIsChargedOnce(Client client, Worker worker) {
    Orders.payments.clear();
    Orders.register(worker).start();
    assertEquals("1 Main St", client.execute(Orders.ORDER, cart(20)).shippedTo());
    assertEquals(1, Orders.payments.size());
  }
}
