package example.pawl.spring;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import javax.net.ServerSocketFactory;

/** Forwards connections to a gateway, or closes them while it is down. */
final class Relay implements AutoCloseable {
  private interface Work {
    void run() throws IOException;
  }

  volatile boolean isDown;
  private final ServerSocket server;

  Relay(ServerSocketFactory factory, String url) throws IOException {
    server = factory.createServerSocket(0, 0, InetAddress.getByName("127.0.0.1"));
    URI gateway = URI.create(url);
    background(() -> {
      while (true) {
        Socket near = server.accept();
        if (isDown) {
          near.close();
          continue;
        }
        Socket far = new Socket(gateway.getHost(), gateway.getPort());
        background(() -> copy(near, far));
        background(() -> copy(far, near));
      }
    });
  }

  private static void copy(Socket from, Socket to) throws IOException {
    try (from;
        to) {
      from.getInputStream().transferTo(to.getOutputStream());
    }
  }

  private static void background(Work work) {
    Thread thread =
        new Thread(() -> {
          try {
            work.run();
          } catch (IOException e) {
            /* A socket has closed. */
          }
        });
    thread.setDaemon(true);
    thread.start();
  }

  String address() {
    return "127.0.0.1:" + server.getLocalPort();
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
