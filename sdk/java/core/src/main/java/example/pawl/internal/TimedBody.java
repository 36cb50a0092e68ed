package example.pawl.internal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Receives a body while it moves. The timeout of the JDK's client ends with the headers. */
final class TimedBody implements HttpResponse.BodySubscriber<byte[]> {
  /** More than any response of a gateway; it bounds what another server can make us store. */
  private static final int BYTES_MAX = 1 << 30;

  /** Takes each line of a streamed body as it arrives. It must not block. */
  interface Lines {
    void accept(byte[] line) throws IOException;
  }

  private final CompletableFuture<byte[]> body = new CompletableFuture<>();
  private final ByteArrayOutputStream pending = new ByteArrayOutputStream();
  private final Silence silence;
  private final @Nullable Lines lines;

  TimedBody(Silence silence, @Nullable Lines lines) {
    this.lines = lines;
    this.silence = silence;
  }

  @Override
  public CompletionStage<byte[]> getBody() {
    return body;
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    subscription.request(Long.MAX_VALUE);
    if (!body.isDone() || body.isCompletedExceptionally()) {
      body.exceptionally(error -> {
        subscription.cancel();
        return null;
      });
      watch();
    }
  }

  private void watch() {
    body.copy()
        .orTimeout(silence.leftMs(), TimeUnit.MILLISECONDS)
        .exceptionally(error -> {
          if (silence.leftMs() <= 0) {
            body.completeExceptionally(error);
          } else if (!body.isDone()) {
            watch();
          }
          return null;
        });
  }

  @Override
  public void onNext(List<ByteBuffer> received) {
    try {
      for (ByteBuffer chunk : received) {
        byte[] bytes = new byte[chunk.remaining()];
        chunk.get(bytes);
        silence.noteMoved(bytes.length);
        append(bytes);
      }
    } catch (IOException e) {
      onError(e);
    }
  }

  private void append(byte[] bytes) throws IOException {
    if (pending.size() + bytes.length > BYTES_MAX) {
      throw new IOException("the response has more than " + BYTES_MAX + " bytes");
    }
    int start = 0;
    for (int i = 0; lines != null && i < bytes.length; i++) {
      if (bytes[i] == '\n') {
        pending.write(bytes, start, i - start);
        lines.accept(pending.toByteArray());
        pending.reset();
        start = i + 1;
      }
    }
    pending.write(bytes, start, bytes.length - start);
  }

  @Override
  public void onError(Throwable error) {
    body.completeExceptionally(error);
  }

  @Override
  public void onComplete() {
    body.complete(pending.toByteArray());
  }
}
