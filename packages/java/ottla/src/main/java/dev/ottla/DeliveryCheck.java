package dev.ottla;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** An application's input and output, such as {@code DeliveryCheck.from("orders").to("paid").exactlyOnce()}. */
public final class DeliveryCheck extends Fields {
  private DeliveryCheck(List<String> topics) {
    set("from", topics);
  }

  /** Expects at least one output for each record of these topics. By default, keys identify the records. */
  public static DeliveryCheck from(String... topics) {
    return new DeliveryCheck(List.of(topics));
  }

  /** Reads the output from these topics. */
  public DeliveryCheck to(String... topics) {
    set("to", List.of(topics));
    return this;
  }

  /** Takes as the output the IDs that arrived outside Kafka, with their repetitions. They are compared as text. */
  public DeliveryCheck ids(Collection<?> ids) {
    set("ids", ids.stream().map(id -> Objects.toString(id, null)).toList());
    return this;
  }

  /** Makes a repeated record a violation too. */
  public DeliveryCheck exactlyOnce() {
    set("guarantee", "exactly-once");
    return this;
  }

  /** Identifies the records by a header. */
  public DeliveryCheck idHeader(String name) {
    set("id", Map.of("header", name));
    return this;
  }

  /** Identifies the records by an expression, such as {@code value.orderId}. */
  public DeliveryCheck idExpression(String expression) {
    set("id", Map.of("expression", expression));
    return this;
  }

  /** Identifies the output records by a header, if they differ from the input. */
  public DeliveryCheck outputIdHeader(String name) {
    set("outputId", Map.of("header", name));
    return this;
  }

  /** Identifies the output records by an expression, if they differ from the input. */
  public DeliveryCheck outputIdExpression(String expression) {
    set("outputId", Map.of("expression", expression));
    return this;
  }

  /** Expects an output only for the inputs that match this expression. */
  public DeliveryCheck filter(String expression) {
    set("filter", expression);
    return this;
  }

  /** Sets whether a change of order within a key is a violation. The default is true only with {@link #to}. */
  public DeliveryCheck ordered(boolean ordered) {
    set("ordered", ordered);
    return this;
  }
}
