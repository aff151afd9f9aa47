package dev.ottla;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses JSON into unmodifiable maps and lists, strings, booleans and nulls. A number is a Long or a BigDecimal. */
final class JsonParser {
  private static final int DEPTH_MAX = 1000;
  private static final Pattern NUMBER = Pattern.compile("-?(?:0|[1-9][0-9]*)(\\.[0-9]+)?([eE][+-]?[0-9]+)?");

  private final String text;
  private final Matcher number;
  private int position;

  private JsonParser(String text) {
    this.text = text;
    this.number = NUMBER.matcher(text);
  }

  /** Throws an IllegalArgumentException if the text is not one JSON value. */
  static Object parse(String text) {
    JsonParser parser = new JsonParser(text);
    Object value = parser.value(0);
    parser.skipWhitespace();
    if (parser.position < text.length()) {
      throw parser.expected("the end");
    }
    return value;
  }

  private Object value(int depth) {
    if (depth > DEPTH_MAX) {
      throw expected("at most " + DEPTH_MAX + " levels of nesting");
    }
    if (accept("{")) {
      return object(depth);
    } else if (accept("[")) {
      return array(depth);
    } else if (accept("\"")) {
      return string();
    } else if (accept("true")) {
      return true;
    } else if (accept("false")) {
      return false;
    }
    return accept("null") ? null : number();
  }

  private Map<String, Object> object(int depth) {
    Map<String, Object> fields = new LinkedHashMap<>();
    if (!accept("}")) {
      do {
        require("\"");
        String name = string();
        require(":");
        fields.put(name, value(depth + 1));
      } while (accept(","));
      require("}");
    }
    return Collections.unmodifiableMap(fields);
  }

  private List<Object> array(int depth) {
    List<Object> items = new ArrayList<>();
    if (!accept("]")) {
      do {
        items.add(value(depth + 1));
      } while (accept(","));
      require("]");
    }
    return Collections.unmodifiableList(items);
  }

  private String string() {
    StringBuilder result = new StringBuilder();
    for (char c = next(); c != '"'; c = next()) {
      if (c < ' ') {
        throw expected("an escape for the control character");
      }
      result.append(c == '\\' ? escaped() : c);
    }
    return result.toString();
  }

  private char escaped() {
    char c = next();
    int index = "\"\\/bfnrt".indexOf(c);
    if (index >= 0) {
      return "\"\\/\b\f\n\r\t".charAt(index);
    }
    if (c != 'u') {
      throw expected("an escape");
    }
    int unit = 0;
    for (int i = 0; i < 4; i++) {
      int digit = "0123456789abcdef".indexOf(Character.toLowerCase(next()));
      if (digit < 0) {
        throw expected("a hexadecimal digit");
      }
      unit = unit * 16 + digit;
    }
    return (char) unit;
  }

  private Number number() {
    if (!number.region(position, text.length()).lookingAt()) {
      throw expected("a value");
    }
    position = number.end();
    BigDecimal value = new BigDecimal(number.group());
    boolean isInteger = number.group(1) == null && number.group(2) == null;
    if (isInteger && value.unscaledValue().bitLength() < Long.SIZE) {
      return value.longValue();
    }
    return value;
  }

  private char next() {
    if (position == text.length()) {
      throw expected("the rest of the string");
    }
    return text.charAt(position++);
  }

  private boolean accept(String token) {
    skipWhitespace();
    boolean isNext = text.startsWith(token, position);
    if (isNext) {
      position += token.length();
    }
    return isNext;
  }

  private void require(String token) {
    if (!accept(token)) {
      throw expected(token);
    }
  }

  private void skipWhitespace() {
    while (position < text.length() && " \t\r\n".indexOf(text.charAt(position)) >= 0) {
      position++;
    }
  }

  private IllegalArgumentException expected(String what) {
    return new IllegalArgumentException("Invalid JSON: expected " + what + " at position " + position + ".");
  }
}
