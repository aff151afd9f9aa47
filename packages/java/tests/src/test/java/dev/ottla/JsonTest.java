package dev.ottla;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {
  @Test
  void parsesEveryKindOfValue() {
    Object parsed = JsonParser.parse(" {\"a\" : [true,false,null,-1.5e3,9223372036854775807,{},\"\\u00E9\\n\\/\"]}\n");
    List<Object> items = Arrays.asList(true, false, null, new BigDecimal("-1.5e3"), Long.MAX_VALUE, Map.of(), "é\n/");
    assertEquals(Map.of("a", items), parsed);
  }

  @Test
  void keepsTheTypesOfValuesForASchema() {
    Map<String, Object> options = Map.of("valueSchema", "orders");
    List<Object> values = List.of(Instant.ofEpochSecond(1), ByteBuffer.allocate(1), new int[] {1}, Double.NaN);
    assertEquals("[{'$ottlaTime':['1970-01-01T00:00:01Z',1000]},{'$ottlaBytes':'AA=='},[1],{'$ottlaNumber':'NaN'}]",
        JsonWriter.write(NewRecord.ofValues(null, values).toJson(options).get("value")).replace('"', '\''));
    record Order(int total) {}
    for (Object value : List.of(new Object(), new Order(1), Map.of(1, "a", "1", "b"))) {
      NewRecord refused = NewRecord.ofValues(null, value);
      assertThrows(OttlaException.class, () -> refused.toJson(options));
    }
  }

  @Test
  void writesValuesWithoutASchemaUnchanged() {
    List<Object> values = List.of(new byte[] {-1}, ByteBuffer.allocate(1), new int[] {1}, Optional.of("a"), Instant.EPOCH);
    assertEquals("[\"/w==\",\"AA==\",[1],\"a\",0]", stored(values));
    assertEquals("a", stored(ByteBuffer.wrap(new byte[] {'a'})));
    assertEquals("a", stored(new StringBuilder("a")));
    assertEquals("[\"PT1S\"]", stored(List.of(described("PT1S"))));
  }

  @Test
  void refusesValuesThatWouldBeStoredAsTheirDescription() {
    record Order(int total) {}
    Object dataClass = described("Order(total=1)");
    for (Object value : List.of(new Object(), new Order(1), dataClass, described("{}"), Path.of("a"), Map.of(1, 1, "1", 2))) {
      NewRecord refused = NewRecord.ofValues(null, List.of(value));
      assertThrows(OttlaException.class, refused::toJson);
      assertThrows(OttlaException.class, () -> refused.toJson(Map.of("valueSchema", "orders")));
    }
    assertThrows(OttlaException.class, () -> NewRecord.of("\ud800"));
  }

  private static String stored(Object value) {
    Map<String, Object> json = NewRecord.ofValues(null, value).toJson();
    return json.get("value") instanceof String text ? text
        : new String(Base64.getDecoder().decode((String) json.get("valueBase64")), UTF_8);
  }

  private static Object described(String text) {
    return new Object() {
      @Override
      public String toString() {
        return text;
      }
    };
  }

  @Test
  void keepsEveryCharacterOnOneLine() {
    StringBuilder text = new StringBuilder();
    for (int unit = 0; unit <= Character.MAX_VALUE; unit++) {
      text.append((char) unit);
    }
    String json = JsonWriter.write(List.of(text.toString()));
    assertEquals(1, json.lines().count());
    assertEquals(List.of(text.toString()), JsonParser.parse(json));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{", "[1,]", "{\"a\"}", "{a:1}", "\"a", "\"\\x\"", "\"\\u12\"", "\"\n\"", "01", "1 2", "nul"})
  void rejectsInvalidText(String text) {
    assertThrows(IllegalArgumentException.class, () -> JsonParser.parse(text));
  }

  @Test
  void rejectsDeepNestingBeforeTheStackOverflows() {
    assertThrows(IllegalArgumentException.class, () -> JsonParser.parse("[".repeat(100_000)));
  }

  @Test
  void ignoresUnknownFieldsAndClampsARoundedLong() {
    Object json = JsonParser.parse("{\"partition\":1,\"offset\":9223372036854776000,\"later\":true}");
    assertEquals(new RecordAddress(1, Long.MAX_VALUE), JsonBinder.bind(json, RecordAddress.class));
  }
}
