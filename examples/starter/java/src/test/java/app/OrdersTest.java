package app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import example.pawl.Definition;
import example.pawl.StepException;
import example.pawl.Worker;
import example.pawl.test.PawlTest;
import example.pawl.test.TestNamespace;
import example.pawl.test.TestStep;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

@PawlTest
class OrdersTest {
  record Order(String item, int amount, String address) {}

  static final Definition<Order, Orders.Shipment> ORDER = new Definition<>("order") {};

  @Test
  void shippingNeedsAnAddress() {
    assertThrows(StepException.class, () -> Orders.ship(new Orders.Parcel(null), new TestStep()));
  }

  @Test
  void anOrderShipsAndIsChargedOnce(TestNamespace namespace, Worker worker) {
    Orders.payments.clear();
    namespace.deploy(Path.of("workflows/order.yaml"));
    Orders.register(worker).start();
    Order order = new Order("book", 20, "1 Main St");
    assertEquals("1 Main St", namespace.client().execute(ORDER, order).shippedTo());
    assertEquals(1, Orders.payments.size());
  }
}
