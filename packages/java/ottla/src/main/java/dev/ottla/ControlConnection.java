package dev.ottla;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URL;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/**
 * Sends requests to the control port. It uses HttpURLConnection, because java.net.http.HttpClient initializes TLS even
 * for plain HTTP, which takes about as long as the broker's start.
 */
final class ControlConnection {
  /** A socket ignores interrupts, so these threads use it while the caller waits. */
  static final ExecutorService THREADS = Executors.newCachedThreadPool(task -> {
    Thread thread = new Thread(task, "ottla-call");
    thread.setDaemon(true);
    return thread;
  });

  /** The time that a call may take, in addition to the time that it asks the broker to wait. */
  private static final int RESPONSE_TIMEOUT_MS = 120_000;

  private final String url;
  private final String authorization;
  private final SSLSocketFactory tls;
  private final BrokerProcess process;

  /** The process is null if it is not a child of this JVM. */
  ControlConnection(String url, String token, BrokerProcess process) {
    this(url, "Bearer " + token, null, process);
  }

  ControlConnection(String url, String authorization, SSLSocketFactory tls, BrokerProcess process) {
    this.url = url;
    this.authorization = authorization;
    this.tls = tls;
    this.process = process;
  }

  Object get(String path) {
    return get(path, Map.of());
  }

  Object get(String path, Map<String, ?> query) {
    return send("GET", withQuery(path, query), null, waitMs(query));
  }

  static String withQuery(String path, Map<String, ?> query) {
    StringJoiner parameters = new StringJoiner("&", "?", "").setEmptyValue("");
    query.forEach((name, value) -> {
      for (Object item : value instanceof List<?> items ? items : List.of(value)) {
        boolean isText = item instanceof String || item instanceof Enum;
        parameters.add(name + "=" + encode(isText ? item.toString() : JsonWriter.write(item)));
      }
    });
    return path + parameters;
  }

  Object post(String path) {
    return post(path, Map.of());
  }

  Object post(String path, Object body) {
    byte[] bytes = JsonWriter.write(body).getBytes(UTF_8);
    return send("POST", path, bytes, body instanceof Map<?, ?> fields ? waitMs(fields) : 0);
  }

  Object delete(String path) {
    return send("DELETE", path, null, 0);
  }

  /** Encodes a name for a path. The API takes those that a path cannot carry in square brackets. */
  static String segment(Object value) {
    String name = Objects.requireNonNull(value, "name").toString();
    return List.of("", ".", "..").contains(name) ? "[" + name + "]" : encode(name);
  }

  static String topicPath(String topic) {
    return "/topics/" + segment(topic);
  }

  static String groupPath(String group) {
    return "/groups/" + segment(group);
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }

  private static long waitMs(Map<?, ?> fields) {
    Object wait = fields.containsKey("waitMs") ? fields.get("waitMs") : fields.get("timeoutMs");
    return wait instanceof Duration duration ? Math.max(0, duration.toMillis()) : 0;
  }

  private Object send(String method, String path, byte[] body, long waitMs) {
    String call = method + " " + path;
    Interrupts.check(call);
    CompletableFuture<HttpURLConnection> sent = new CompletableFuture<>();
    Future<Object> response = THREADS.submit(() -> exchange(method, path, body, waitMs, sent));
    try {
      return Interrupts.await(response, call);
    } finally {
      if (!response.isDone()) {
        sent.thenAcceptAsync(HttpURLConnection::disconnect, THREADS);
      }
    }
  }

  private Object exchange(String method, String path, byte[] body, long waitMs, CompletableFuture<HttpURLConnection> sent) {
    try {
      // java.net.URI would reject the square brackets of a segment.
      @SuppressWarnings("deprecation")
      HttpURLConnection http = (HttpURLConnection) new URL(url + "/api/v1" + path).openConnection(Proxy.NO_PROXY);
      http.setRequestMethod(method);
      http.setUseCaches(false);
      http.setInstanceFollowRedirects(false);
      http.setConnectTimeout(RESPONSE_TIMEOUT_MS);
      http.setReadTimeout((int) Math.min(Integer.MAX_VALUE, waitMs + RESPONSE_TIMEOUT_MS));
      if (authorization != null) {
        http.setRequestProperty("Authorization", authorization);
      }
      if (tls != null) {
        ((HttpsURLConnection) http).setSSLSocketFactory(tls);
      }
      http.setRequestProperty("Accept", "application/json");
      // A new connection for each call cannot have been closed by the broker while it was idle.
      http.setRequestProperty("Connection", "close");
      if (body != null) {
        http.setRequestProperty("Content-Type", "application/json");
        http.setDoOutput(true);
        // Without streaming, the JDK silently repeats a POST whose response was lost.
        http.setFixedLengthStreamingMode(body.length);
        try (OutputStream out = http.getOutputStream()) {
          out.write(body);
        }
      }
      sent.complete(http);
      return read(http);
    } catch (SocketTimeoutException e) {
      throw new OttlaException("OTTLA_TIMEOUT", "Ottla did not respond to " + method + " " + path + " in time.", e);
    } catch (IOException e) {
      if (process != null && process.hasEnded()) {
        throw new OttlaException("OTTLA_NOT_RUNNING", "Ottla has stopped. Start a new broker." + process.lastLines(), e);
      }
      throw new OttlaException("OTTLA_UNREACHABLE", method + " " + url + "/api/v1" + path + " failed: " + e, e);
    }
  }

  private static Object read(HttpURLConnection http) throws IOException {
    int status = http.getResponseCode();
    String warning = http.getHeaderField("Ottla-Warning");
    if (warning != null) {
      System.getLogger("dev.ottla").log(System.Logger.Level.WARNING, warning);
    }
    String text;
    try (InputStream in = status < 400 ? http.getInputStream() : http.getErrorStream()) {
      text = in == null ? "" : new String(in.readAllBytes(), UTF_8);
    }
    Object json;
    try {
      json = text.isEmpty() ? null : JsonParser.parse(text);
    } catch (IllegalArgumentException e) {
      throw new IOException("the response with status " + status + " is not JSON", e);
    }
    if (status < 300) {
      return json;
    }
    if (json instanceof Map<?, ?> error && error.get("code") instanceof String code) {
      throw new OttlaException(code, (String) error.get("message"), (String) error.get("kafkaError"), null);
    }
    throw new IOException("the response has status " + status);
  }
}
