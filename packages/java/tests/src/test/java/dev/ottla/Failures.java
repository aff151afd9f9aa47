package dev.ottla;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.function.Executable;

/** Assertions on errors. */
final class Failures {
  private Failures() {}

  static OttlaException assertFails(String code, String messagePart, Executable call) {
    OttlaException failure = assertThrows(OttlaException.class, call);
    assertEquals(code, failure.code(), failure.getMessage());
    assertContains(failure.getMessage(), messagePart);
    return failure;
  }

  static void assertContains(String text, String part) {
    assertTrue(text.contains(part), () -> "Expected \"" + part + "\" in: " + text);
  }
}
