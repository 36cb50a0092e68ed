import example.pawl.Connection;
import java.io.IOException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/** Runs Parcels with the codec that the starter makes of Spring Boot's mapper. */
@EnableAutoConfiguration
public class BootParcels {
  public static void main(String[] args) throws IOException {
    try (var context = SpringApplication.run(BootParcels.class, args)) {
      Parcels.run(context.getBean(Connection.class).codec(), args);
    }
  }
}
