package example.pawl.internal;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;

/** Receives a body until a deadline. The timeout of the JDK's client ends with the headers. */
final class TimedBody implements HttpResponse.BodySubscriber<byte[]> {
  /** More than any response of a gateway; it bounds what another server can make us store. */
  private static final int BYTES_MAX = 1 << 28;

  private final CompletableFuture<byte[]> body = new CompletableFuture<>();
  private final List<ByteBuffer> chunks = new ArrayList<>();
  private final long deadline;
  private long size;

  TimedBody(long deadline) {
    this.deadline = deadline;
  }

  @Override
  public CompletionStage<byte[]> getBody() {
    return body;
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    subscription.request(Long.MAX_VALUE);
    if (!body.isDone()) {
      body.orTimeout(deadline - Pacer.now(), TimeUnit.MILLISECONDS)
          .exceptionally(
              error -> {
                subscription.cancel();
                return null;
              });
    }
  }

  @Override
  public void onNext(List<ByteBuffer> received) {
    for (ByteBuffer chunk : received) {
      size += chunk.remaining();
      chunks.add(chunk);
    }
    if (size > BYTES_MAX) {
      onError(new IOException("the response has more than " + BYTES_MAX + " bytes"));
    }
  }

  @Override
  public void onError(Throwable error) {
    chunks.clear();
    body.completeExceptionally(error);
  }

  @Override
  public void onComplete() {
    ByteBuffer whole = ByteBuffer.allocate(body.isDone() ? 0 : (int) size);
    if (!body.isDone()) {
      chunks.forEach(whole::put);
    }
    chunks.clear();
    body.complete(whole.array());
  }
}
