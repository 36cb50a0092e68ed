package driver;

import example.pawl.StepEffect;
import example.pawl.StepException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;

/** Calls a service, and reports what its answer says about the effect. */
final class Post {
  private Post() {}

  static Object send(String url, String key) throws IOException, InterruptedException {
    // A new client has no connection to reuse.
    HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url))
            .header("Idempotency-Key", key)
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    int status = client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();

    StepException error = new StepException("runtime", "status " + status);
    return switch (status) {
      case 201 -> Map.of();
      case 202 -> Map.of("value", Double.NaN);
      case 203 -> throw error.effect(StepEffect.DONE);
      case 402 -> throw error.status(status).effect(StepEffect.NONE).nonRetryable();
      case 403 -> throw error.status(status).effect(StepEffect.NONE).temporary();
      case 409 -> throw error.status(status).effect(StepEffect.UNKNOWN).temporary();
      default -> throw new IllegalStateException("status " + status);
    };
  }
}
