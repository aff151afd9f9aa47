package dev.ottla;

import java.time.Duration;
import java.util.Map;

/** An installed fault. Closing it removes it. */
public final class Fault implements AutoCloseable {
  private final ControlConnection http;
  private final String id;
  private final String path;

  Fault(ControlConnection http, String id) {
    this.http = http;
    this.id = id;
    this.path = "/faults/" + ControlConnection.segment(id);
  }

  /** Returns the fault's ID. */
  public String id() {
    return id;
  }

  /** Returns the fault's current state. It also works after the fault has been removed. */
  public FaultStatus status() {
    return JsonBinder.bind(http.get(path), FaultStatus.class);
  }

  /** Returns the number of hits so far. */
  public long hits() {
    return status().hits();
  }

  /** Waits up to 30 seconds for the first hit. */
  public FaultStatus awaitHit() {
    return awaitHit(ControlApi.DEFAULT_TIMEOUT);
  }

  /** Waits for the first hit. After a timeout, the exception names the request that came closest. */
  public FaultStatus awaitHit(Duration timeout) {
    return JsonBinder.bind(http.post(path + "/wait", Map.of("timeoutMs", timeout)), FaultStatus.class);
  }

  /** Lets the requests that are held at this moment continue. The fault stays installed. */
  public void release() {
    http.post(path + "/release");
  }

  /** Removes the fault, and lets its held and delayed requests continue. */
  public void remove() {
    http.delete(path);
  }

  /** Removes the fault, unless a reset or {@link #remove()} already has. */
  @Override
  public void close() {
    try {
      Interrupts.postpone(() -> http.delete(path));
    } catch (OttlaException e) {
      if (!"OTTLA_NOT_FOUND".equals(e.code())) {
        throw e;
      }
    }
  }
}
