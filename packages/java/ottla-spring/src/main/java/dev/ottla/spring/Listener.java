package dev.ottla.spring;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** One element of {@code listeners} or {@code advertised.listeners}. */
record Listener(String name, String host, int port) {
  private static final Pattern SYNTAX = Pattern.compile("([^:]+)://(.*):(\\d{1,5})");

  static List<Listener> parse(String setting, String text) {
    return Arrays.stream(text.split(","))
        .map(String::strip)
        .filter(element -> !element.isEmpty())
        .map(element -> parseElement(setting, element))
        .toList();
  }

  static String format(List<Listener> listeners) {
    return listeners.stream()
        .map(listener -> listener.name + "://" + listener.host + ":" + listener.port)
        .collect(Collectors.joining(","));
  }

  private static Listener parseElement(String setting, String element) {
    Matcher matcher = SYNTAX.matcher(element);
    if (!matcher.matches()) {
      throw new IllegalArgumentException(
          "The broker property " + setting + " has the invalid element \"" + element + "\". Write NAME://HOST:PORT.");
    }
    return new Listener(
        matcher.group(1).toUpperCase(Locale.ROOT), matcher.group(2), Integer.parseInt(matcher.group(3)));
  }
}
