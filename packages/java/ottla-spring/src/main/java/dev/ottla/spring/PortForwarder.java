package dev.ottla.spring;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Makes a broker reachable at another loopback address. The ports of Ottla's clusters are consecutive or free, whereas a
 * test may name any ports. Clients only bootstrap through here, and then use the addresses in the cluster's metadata.
 */
final class PortForwarder implements AutoCloseable {
  private final ServerSocket server;
  private final InetSocketAddress target;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final Thread acceptor = daemon(this::accept);

  PortForwarder(String host, int port, String brokerAddress) {
    int colon = brokerAddress.lastIndexOf(':');
    target =
        new InetSocketAddress(brokerAddress.substring(0, colon), Integer.parseInt(brokerAddress.substring(colon + 1)));
    try {
      server = new ServerSocket(port, 0, InetAddress.getByName(host));
    } catch (IOException e) {
      throw new UncheckedIOException(
          "Cannot listen on port " + port + ": " + e.getMessage() + ". Choose another port, or 0 for a free one.", e);
    }
    acceptor.start();
  }

  @Override
  public void close() {
    closeQuietly(server);
    try {
      // The port is free only when the blocked accept() has returned.
      acceptor.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    sockets.forEach(PortForwarder::closeQuietly);
  }

  private void accept() {
    while (!server.isClosed()) {
      try {
        Socket client = server.accept();
        sockets.add(client);
        daemon(() -> forward(client)).start();
      } catch (IOException e) {
        closeQuietly(server);
      }
    }
  }

  private void forward(Socket client) {
    try (Socket broker = new Socket(Proxy.NO_PROXY)) {
      broker.connect(target);
      daemon(() -> copy(broker, client)).start();
      copy(client, broker);
    } catch (IOException e) {
      // The broker is down, which the client learns from its closed connection.
      closeQuietly(client);
    } finally {
      sockets.remove(client);
    }
  }

  private static void copy(Socket from, Socket to) {
    try {
      to.setTcpNoDelay(true);
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException e) {
      closeQuietly(from);
    } finally {
      closeQuietly(to);
    }
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "ottla-port-forwarder");
    thread.setDaemon(true);
    return thread;
  }

  private static void closeQuietly(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      EmbeddedOttlaBroker.LOGGER.debug("Cannot close a forwarded connection", e);
    }
  }
}
