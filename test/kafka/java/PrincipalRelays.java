import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.PlaintextAuthenticationContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Some tests give each plaintext listener a fixed principal with a Java class, which Ottla cannot load. A listener whose principal is a super
 * user stays anonymous. Every other listener requires SASL instead, and a relay on its original port logs in as that principal.
 */
class PrincipalRelays {
  private static final String BUILDER_SETTING = "principal.builder.class";
  private static final String PASSWORD = "test";
  /** A SaslHandshake v0 request without a client id. */
  private static final String HANDSHAKE = "\0\21\0\0\0\0\0\0\0\0\0\5PLAIN";

  private final List<ServerSocket> servers = new ArrayList<>();

  /** Changes the settings, and gives each relayed listener a new port in `boundPorts`. */
  void replacePrincipalBuilders(Properties settings, List<Endpoint> listeners, Map<String, Integer> boundPorts) throws Exception {
    if (listeners.stream().anyMatch(listener -> listener.securityProtocol() != SecurityProtocol.PLAINTEXT)) return;
    for (Endpoint listener : listeners) {
      String name = listener.listener();
      KafkaPrincipal principal = principalOf(settings, name);
      if (principal.equals(KafkaPrincipal.ANONYMOUS)) continue;
      if (List.of(settings.getProperty("super.users", "").split(";")).contains(principal.toString())) {
        settings.put("super.users", settings.get("super.users") + ";User:ANONYMOUS");
        continue;
      }
      requireLogin(settings, name, principal.getName());
      // Without this setting, the node would advertise its own port, and clients would bypass the relay.
      settings.putIfAbsent("advertised.listeners",
          listeners.stream().map(one -> one.listener() + "://localhost:" + boundPorts.get(one.listener())).collect(Collectors.joining(",")));
      // The relay binds its port first, so that the node cannot be given the same one.
      ServerSocket server = new ServerSocket(boundPorts.get(name), 50, InetAddress.getLoopbackAddress());
      try (ServerSocket free = new ServerSocket(0)) {
        boundPorts.put(name, free.getLocalPort());
      }
      listen(server, boundPorts.get(name), principal.getName());
    }
    settings.keySet().removeIf(key -> key.toString().endsWith(BUILDER_SETTING));
  }

  void close() throws IOException {
    for (ServerSocket server : servers) server.close();
    servers.clear();
  }

  private static KafkaPrincipal principalOf(Properties settings, String listener) throws Exception {
    String prefix = ListenerName.normalised(listener).configPrefix();
    String builder = settings.getProperty(prefix + BUILDER_SETTING, settings.getProperty(BUILDER_SETTING));
    if (builder == null) return KafkaPrincipal.ANONYMOUS;
    return ((KafkaPrincipalBuilder) Class.forName(builder).getConstructor().newInstance())
        .build(new PlaintextAuthenticationContext(InetAddress.getLoopbackAddress(), listener));
  }

  private static void requireLogin(Properties settings, String listener, String user) {
    String prefix = ListenerName.normalised(listener).configPrefix();
    settings.compute("listener.security.protocol.map", (key, map) -> map.toString().replace(listener + ":PLAINTEXT", listener + ":SASL_PLAINTEXT"));
    settings.put(prefix + "sasl.enabled.mechanisms", "PLAIN");
    settings.put(prefix + "plain.sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required user_" + user + "=\"" + PASSWORD + "\";");
  }

  private void listen(ServerSocket server, int nodePort, String user) {
    servers.add(server);
    inBackground(() -> {
      while (true) {
        Socket client = server.accept();
        inBackground(() -> relay(client, nodePort, user));
      }
    });
  }

  private static long relay(Socket client, int nodePort, String user) throws IOException {
    try (client; Socket node = new Socket(InetAddress.getLoopbackAddress(), nodePort)) {
      client.setTcpNoDelay(true);
      node.setTcpNoDelay(true);
      exchange(node, HANDSHAKE);
      exchange(node, "\0" + user + "\0" + PASSWORD);
      inBackground(() -> {
        try (node) {
          return client.getInputStream().transferTo(node.getOutputStream());
        }
      });
      return node.getInputStream().transferTo(client.getOutputStream());
    }
  }

  /** Sends one frame and discards the response. */
  private static void exchange(Socket socket, String frame) throws IOException {
    DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    out.writeInt(frame.length());
    out.write(frame.getBytes(StandardCharsets.ISO_8859_1));
    out.flush();
    DataInputStream in = new DataInputStream(socket.getInputStream());
    in.skipNBytes(in.readInt());
  }

  /** The task ends with an exception when its socket closes, which is ignored. */
  private static void inBackground(Callable<Object> task) {
    Thread thread = new Thread(new FutureTask<>(task));
    thread.setDaemon(true);
    thread.start();
  }
}
