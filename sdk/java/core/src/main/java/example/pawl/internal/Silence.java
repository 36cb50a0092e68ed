package example.pawl.internal;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The timeout of one request. Each piece that is sent or received restarts it. */
final class Silence {
  private static final int PIECE_BYTES = 64 << 10;

  /** A gateway stores a large body before it answers. */
  private static final int STORED_BYTES_PER_MS_MIN = 1000;

  final long limitMs;

  /** The timeout of the JDK's client would include the whole upload of such a body. */
  final boolean watchesUpload;

  private final boolean isHeartbeat;
  private volatile long deadline;
  private int movedBytes;

  Silence(Gateways.Attempt attempt) {
    limitMs = attempt.timeoutMs() + attempt.size() / STORED_BYTES_PER_MS_MIN;
    watchesUpload = attempt.size() > PIECE_BYTES;
    isHeartbeat = attempt.isHeartbeat();
    deadline = Pacer.now() + limitMs;
  }

  long leftMs() {
    return deadline - Pacer.now();
  }

  synchronized void noteMoved(int bytes) {
    movedBytes += bytes;
    if (movedBytes >= PIECE_BYTES && !isHeartbeat) {
      movedBytes = 0;
      deadline = Pacer.now() + limitMs;
    }
  }

  HttpRequest.BodyPublisher publisherOf(byte[] body) {
    HttpRequest.BodyPublisher plain = HttpRequest.BodyPublishers.ofByteArray(body);
    return watchesUpload
        ? HttpRequest.BodyPublishers.fromPublisher(
            sender -> plain.subscribe(new Upload(sender)), body.length)
        : plain;
  }

  <T> HttpResponse<T> send(
      HttpClient client, HttpRequest request, HttpResponse.BodyHandler<T> handler)
      throws IOException, InterruptedException {
    if (!watchesUpload) {
      return client.send(request, handler);
    }

    CompletableFuture<HttpResponse<T>> response = client.sendAsync(request, handler);
    try {
      while (true) {
        try {
          return response.get(leftMs(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
          if (leftMs() <= 0) {
            throw new HttpTimeoutException("request timed out");
          }
        }
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } finally {
      response.cancel(true);
    }
  }

  /** The client asks for a further buffer only when it has written the previous one. */
  private final class Upload implements Flow.Subscriber<ByteBuffer> {
    private final Flow.Subscriber<? super ByteBuffer> sender;

    Upload(Flow.Subscriber<? super ByteBuffer> sender) {
      this.sender = sender;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      sender.onSubscribe(subscription);
    }

    @Override
    public void onNext(ByteBuffer buffer) {
      noteMoved(buffer.remaining());
      sender.onNext(buffer);
    }

    @Override
    public void onError(Throwable error) {
      sender.onError(error);
    }

    @Override
    public void onComplete() {
      sender.onComplete();
    }
  }
}
