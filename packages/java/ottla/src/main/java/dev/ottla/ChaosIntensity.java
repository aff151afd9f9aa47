package dev.ottla;

import java.util.Locale;

/** How often faults hit. {@code GENTLE} suits a day of development, and {@code NORMAL} suits a test. */
public enum ChaosIntensity {
  GENTLE, NORMAL, HARSH;

  /** Returns the name in the HTTP API. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
