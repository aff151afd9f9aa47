package dev.ottla;

import java.time.Duration;

/** A change of the test KDC, such as {@code new KdcChange().running(false)}. */
public final class KdcChange extends Fields {
  /** Keeps every setting. */
  public KdcChange() {}

  /** Stops the KDC, or starts it again on the same port. */
  public KdcChange running(boolean running) {
    set("running", running);
    return this;
  }

  /** Limits the lifetime of new tickets. */
  public KdcChange ticketLifetime(Duration lifetime) {
    set("ticketLifetimeMs", lifetime);
    return this;
  }

  /** Sets how long new tickets can be renewed. With zero, they are not renewable. */
  public KdcChange renewLifetime(Duration lifetime) {
    set("renewLifetimeMs", lifetime);
    return this;
  }

  /** Puts the KDC's clock ahead of the machine's, or behind it if the offset is negative. */
  public KdcChange clockOffset(Duration offset) {
    set("clockOffsetMs", offset);
    return this;
  }
}
