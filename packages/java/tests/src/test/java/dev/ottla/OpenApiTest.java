package dev.ottla;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Calls every public method with every option against a server that only records requests, and compares those with the
 * OpenAPI description of a running broker.
 */
class OpenApiTest {
  private record Request(String method, String path, Set<String> fields) {}

  private record Call(Request request, Type result) {}

  private static final List<Call> CALLS = new ArrayList<>();
  private static Map<?, ?> description;

  @BeforeAll
  static void recordCalls() throws IOException, ReflectiveOperationException {
    try (Ottla kafka = Ottla.start()) {
      description = (Map<?, ?>) new ControlConnection(kafka.httpUrl().toString(), "", null).get("/openapi.json");
    }
    BlockingQueue<Request> requests = new LinkedBlockingQueue<>();
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", exchange -> {
      Request request = requestOf(exchange);
      exchange.getResponseHeaders().set("Connection", "close");
      // Only the second step of a copy has every field.
      if (request.path().endsWith("/copy") && !request.fields().contains("cursor")) {
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write("{\"cursor\":\"next\"}".getBytes(UTF_8));
      } else {
        requests.add(request);
        exchange.sendResponseHeaders(500, -1);
      }
      exchange.close();
    });
    server.start();
    try {
      ControlConnection http = new ControlConnection("http://127.0.0.1:" + server.getAddress().getPort(), "", null);
      ControlApi api = new ControlApi(http);
      Chaos chaos = new Chaos(http, JsonBinder.bind(Map.of("id", "id", "seed", 1, "faultCount", 0), ChaosReport.class), null);
      assertThrows(OttlaException.class, chaos::waitForCrash);
      CALLS.add(new Call(requests.remove(), Chaos.CrashWait.class));
      assertThrows(OttlaException.class, () -> chaos.finishCrash(1));
      CALLS.add(new Call(requests.remove(), void.class));
      for (Object target : List.of(api, api.fault("id"), chaos)) {
        for (Method method : target.getClass().getMethods()) {
          boolean isLocal = method.getName().matches("id|seed|stopChaos")
              || method.equals(ControlApi.class.getMethod("fault", String.class));
          if (method.getDeclaringClass() != Object.class && !isLocal) {
            Object[] arguments = argumentsOf(method);
            Throwable failure = assertThrows(InvocationTargetException.class, () -> method.invoke(target, arguments));
            assertInstanceOf(OttlaException.class, failure.getCause(), method.toString());
            assertEquals(1, requests.size(), method + ": " + failure.getCause());
            CALLS.add(new Call(requests.remove(), method.getGenericReturnType()));
          }
        }
      }
    } finally {
      server.stop(0);
    }
  }

  @Test
  void sendsEveryOperationWithEveryInputField() {
    Map<String, Set<String>> described = new TreeMap<>();
    Map<String, Set<String>> sent = new TreeMap<>();
    operations().forEach((route, operation) -> described.put(route, inputsOf(operation)));
    for (Call call : CALLS) {
      sent.computeIfAbsent(routeOf(call.request()), route -> new TreeSet<>()).addAll(call.request().fields());
    }
    // Only Go reads the logical forms, and only the console sends typed text.
    described.values().forEach(fields -> fields.removeAll(Set.of("logical", "typedKey", "typedValue")));
    assertEquals(described.keySet(), sent.keySet());
    described.forEach((route, fields) -> assertEquals(fields, sent.get(route), route));
  }

  @Test
  void hasAComponentForEveryFieldOfItsResults() {
    List<String> differences = new ArrayList<>();
    for (Call call : CALLS) {
      String route = routeOf(call.request());
      Map<?, ?> responses = at(operations().get(route), "responses");
      Map<?, ?> schema = at(responses, responses.containsKey("201") ? "201" : "200", "content", "application/json", "schema");
      Type item = itemOf(call.result());
      // These are not plain copies of a response: they decode it, keep its text, or are a part of it.
      if (!Set.of(KafkaRecord.class, ExportedSnapshot.class, ConnectedClient.class, KafkaEvent.class, CopyResult.class)
          .contains(item)) {
        compare(route, item, schema, differences);
      }
    }
    assertEquals(List.of(), differences);
  }

  private static void compare(String place, Type type, Map<?, ?> schema, List<String> differences) {
    if (itemOf(type) instanceof Class<?> result && result.isRecord()) {
      Map<String, Map<?, ?>> fields = fieldsOf(schema);
      for (RecordComponent component : result.getRecordComponents()) {
        Map<?, ?> field = fields.remove(component.getName());
        if (field != null) {
          compare(place + " " + component.getName(), component.getGenericType(), field, differences);
        } else {
          differences.add(place + " has no field " + component.getName());
        }
      }
      fields.keySet().forEach(name -> differences.add(result.getSimpleName() + " lacks " + name));
    }
  }

  private static Type itemOf(Type type) {
    return type instanceof ParameterizedType list && list.getRawType() == List.class
        ? list.getActualTypeArguments()[0] : type;
  }

  private static Map<String, Map<?, ?>> operations() {
    Map<String, Map<?, ?>> operations = new TreeMap<>();
    at(description, "paths").forEach((path, methods) -> ((Map<?, ?>) methods)
        .forEach((method, operation) -> operations.put(method + " " + path, (Map<?, ?>) operation)));
    return operations;
  }

  private static String routeOf(Request request) {
    String sent = request.method() + " " + request.path();
    return operations().keySet().stream()
        .filter(route -> sent.matches("(?i)" + route.replaceAll("\\{\\w+}", "[^/]+"))).findFirst().orElse(sent);
  }

  private static Set<String> inputsOf(Map<?, ?> operation) {
    Set<String> names = new TreeSet<>(fieldsOf(at(operation, "requestBody", "content", "application/json", "schema")).keySet());
    for (Object item : listAt(operation, "parameters")) {
      if (item instanceof Map<?, ?> parameter && "query".equals(parameter.get("in"))) {
        names.add((String) parameter.get("name"));
      }
    }
    return names;
  }

  /** Returns the properties of an object, of an array's items, or of all alternatives. */
  private static Map<String, Map<?, ?>> fieldsOf(Map<?, ?> schema) {
    if (schema.get("$ref") instanceof String reference) {
      return fieldsOf(at(description, reference.substring(2).split("/")));
    } else if (schema.get("items") instanceof Map<?, ?> items) {
      return fieldsOf(items);
    }
    Map<String, Map<?, ?>> fields = new TreeMap<>();
    at(schema, "properties").forEach((name, field) -> fields.put((String) name, (Map<?, ?>) field));
    for (String keyword : List.of("anyOf", "oneOf")) {
      listAt(schema, keyword).forEach(alternative -> fields.putAll(fieldsOf((Map<?, ?>) alternative)));
    }
    return fields;
  }

  private static Map<?, ?> at(Map<?, ?> json, String... path) {
    Map<?, ?> found = json;
    for (String name : path) {
      found = found.get(name) instanceof Map<?, ?> child ? child : Map.of();
    }
    return found;
  }

  private static List<?> listAt(Map<?, ?> json, String name) {
    return json.get(name) instanceof List<?> list ? list : List.of();
  }

  private static Request requestOf(HttpExchange exchange) throws IOException {
    Set<String> fields = new TreeSet<>();
    String query = exchange.getRequestURI().getRawQuery();
    for (String parameter : query == null ? new String[0] : query.split("&")) {
      fields.add(parameter.split("=")[0]);
    }
    String text = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    Object body = text.isEmpty() ? Map.of() : JsonParser.parse(text);
    for (Object object : body instanceof List<?> list ? list : List.of(body)) {
      ((Map<?, ?>) object).keySet().forEach(name -> fields.add((String) name));
    }
    return new Request(exchange.getRequestMethod(), exchange.getRequestURI().getRawPath(), fields);
  }

  private static Object[] argumentsOf(Method method) throws ReflectiveOperationException {
    List<Object> arguments = new ArrayList<>();
    for (Type type : method.getGenericParameterTypes()) {
      arguments.add(sampleOf(type));
    }
    return arguments.toArray();
  }

  private static Object sampleOf(Type type) throws ReflectiveOperationException {
    if (type instanceof ParameterizedType generic) {
      return generic.getRawType() == Map.class ? Map.of("name", "value")
          : List.of(sampleOf(generic.getActualTypeArguments()[0]));
    } else if (type instanceof WildcardType) {
      return "value";
    } else if (type == ChaosOptions.Crash.class) {
      return (ChaosOptions.Crash) moment -> {};
    } else if (type == NewRecord[].class) {
      return new NewRecord[] {NewRecord.of(null, null)};
    } else if (type instanceof Class<?> array && array.isArray()) {
      Object items = Array.newInstance(array.getComponentType(), 1);
      Array.set(items, 0, sampleOf(array.getComponentType()));
      return items;
    } else if (type instanceof Class<?> choices && choices.isEnum()) {
      return choices.getEnumConstants()[0];
    }
    Fields topicCondition = WaitCondition.topic("name");
    topicCondition.set("group", "name");
    List<Object> samples = List.of("name", Duration.ZERO, Instant.EPOCH, 1, 1L, 1.0, true,
        new Snapshot("id", 0, 0, 0, null), new RecordAddress(0, 0), NewRecord.of("1", "2"), new NewTopic("name"),
        new TailQuery("position"), Seek.toEarliest(), topicCondition, NewSchema.avro("text"), Trim.toLatest(),
        CopyOptions.to("name"), DeliveryCheck.from("name"), AclRule.allow("name"), new AclQuery("name", Acl.Operation.READ),
        new Acl("name", "*", Acl.Permission.ALLOW, Acl.Operation.READ, Acl.ResourceType.TOPIC, "*", Acl.PatternType.LITERAL));
    for (Object sample : samples) {
      if (sample.getClass() == type) {
        return sample instanceof Fields options ? withEveryOption(options) : sample;
      }
    }
    if (type instanceof Class<?> builder && Fields.class.isAssignableFrom(builder)) {
      return withEveryOption((Fields) builder.getConstructor().newInstance());
    }
    return Map.<Type, Object>of(Object.class, "value", boolean.class, true).getOrDefault(type, (byte) 1);
  }

  private static Object withEveryOption(Fields options) throws ReflectiveOperationException {
    for (Method method : options.getClass().getMethods()) {
      // A topic's records cannot have two sets of options, and produce already covers them.
      boolean isExclusive = List.of(method.getParameterTypes()).contains(ProduceOptions.class);
      if (method.getReturnType().isInstance(options) && !isExclusive && !Modifier.isStatic(method.getModifiers())) {
        method.invoke(options, argumentsOf(method));
      }
    }
    return options;
  }
}
