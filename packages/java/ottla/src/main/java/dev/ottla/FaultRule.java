package dev.ottla;

import java.time.Duration;

/** The requests that a fault matches, and its effect, such as {@code new FaultRule().api("Fetch").disconnect()}. */
public final class FaultRule extends Fields {
  /** Matches the next request. A fault without an effect only counts. */
  public FaultRule() {}

  /** Matches the requests of a Kafka API, such as {@code "Produce"}. */
  public FaultRule api(String name) {
    set("api", name);
    return this;
  }

  /** Matches the requests that name this topic. */
  public FaultRule topic(String topic) {
    set("topic", topic);
    return this;
  }

  /** Matches the requests that name this partition. */
  public FaultRule partition(int partition) {
    set("partition", partition);
    return this;
  }

  /** Matches the requests that name this group. */
  public FaultRule group(String group) {
    set("group", group);
    return this;
  }

  /** Matches the requests that name this transactional ID. */
  public FaultRule transactionalId(String id) {
    set("transactionalId", id);
    return this;
  }

  /** Matches the requests of this client ID. */
  public FaultRule clientId(String id) {
    set("clientId", id);
    return this;
  }

  /** Matches the requests to this broker. */
  public FaultRule nodeId(int id) {
    set("nodeId", id);
    return this;
  }

  /** Lets this many matching requests through first. */
  public FaultRule skip(int count) {
    set("skip", count);
    return this;
  }

  /** Affects this many requests in the whole cluster. The default is 1. */
  public FaultRule times(int count) {
    set("times", count);
    return this;
  }

  /** Affects every matching request until the fault is removed. */
  public FaultRule always() {
    set("times", "always");
    return this;
  }

  /** Applies the request before the effect, so that only its response is affected. */
  public FaultRule afterApplying() {
    set("when", "after");
    return this;
  }

  /** Responds with a Kafka error, such as {@code "NOT_ENOUGH_REPLICAS"}. */
  public FaultRule error(String name) {
    set("error", name);
    return this;
  }

  /** Closes the connection instead of responding. */
  public FaultRule disconnect() {
    set("disconnect", true);
    return this;
  }

  /** Delays the request. */
  public FaultRule delay(Duration delay) {
    set("delayMs", delay);
    return this;
  }

  /** Holds the request until {@link Fault#release()}. */
  public FaultRule hold() {
    set("hold", true);
    return this;
  }

  /** Fails writes of records until the fault is removed. The only matcher is {@link #nodeId}. */
  public FaultRule diskFull() {
    set("disk", "full");
    return this;
  }

  /** Delays writes of records until the fault is removed. The only matcher is {@link #nodeId}. */
  public FaultRule diskSlow(Duration delay) {
    set("disk", "slow");
    set("delayMs", delay);
    return this;
  }
}
