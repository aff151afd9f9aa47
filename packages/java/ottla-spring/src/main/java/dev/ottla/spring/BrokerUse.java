package dev.ottla.spring;

import dev.ottla.EventQuery;
import dev.ottla.KafkaEvent;
import dev.ottla.Ottla;
import dev.ottla.OttlaException;
import dev.ottla.ResetOptions;
import dev.ottla.internal.ClusterRecovery;
import dev.ottla.internal.TestStart;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.UnaryOperator;

/** The use of a broker by one test method, with the reset before it and the report of its failure. */
final class BrokerUse {
  private static final int SHOWN_REJECTIONS = 10;

  /** A reset removes the events, so the rejections of an application's startup are saved before the first one. */
  private static final Map<Ottla, String> STARTUP_REJECTIONS = Collections.synchronizedMap(new WeakHashMap<>());

  private final Ottla broker;
  private final boolean resets;
  private final String start;

  /** The annotation is null for a broker that it did not start. */
  BrokerUse(Ottla broker, EmbeddedOttla annotation, UnaryOperator<String> placeholders) {
    this.broker = broker;
    this.resets = annotation != null && annotation.reset();
    if (resets) {
      STARTUP_REJECTIONS.computeIfAbsent(broker, unused -> rejectionsBefore(null));
      String[] kept = Arrays.stream(annotation.keepTopics()).map(placeholders).toArray(String[]::new);
      // Topics are emptied and never deleted, because running listeners could skip records of a recreated topic.
      broker.reset(new ResetOptions().keepTopics(kept).schemas(annotation.resetSchemas()));
    }
    // A reset takes a mark by itself.
    this.start = resets ? "" : TestStart.mark(broker);
  }

  /** The failure is null if the test has passed. */
  void end(Throwable failure) {
    if (failure != null) {
      String earlier = resets ? STARTUP_REJECTIONS.get(broker) : rejectionsBefore(start);
      failure.addSuppressed(new Report(broker.failureReportAfter(start, failure) + earlier));
    }
    if (resets && broker.isRunning()) {
      // A test that has timed out leaves an interrupt, which would prevent the recovery.
      Thread.interrupted();
      ClusterRecovery.recover(broker);
    }
  }

  /**
   * KafkaAdmin only logs a topic that it cannot create, and the tests then fail for no visible reason. A null cursor
   * means now.
   */
  private String rejectionsBefore(String cursor) {
    try {
      EventQuery rejections = new EventQuery().kind("request-rejected", "access-denied", "login-denied");
      List<KafkaEvent> all = broker.events(rejections);
      List<KafkaEvent> later = cursor == null ? List.of() : broker.eventPage(rejections.after(cursor)).events();
      List<String> events =
          all.stream().filter(event -> !later.contains(event)).limit(SHOWN_REJECTIONS).map(KafkaEvent::toString).toList();
      return events.isEmpty() ? "" : "\nRejected before this test:\n  " + String.join("\n  ", events);
    } catch (RuntimeException | AssertionError e) {
      return "\nEarlier events are not available (" + (e instanceof OttlaException known ? known.code() : e) + ").";
    }
  }

  /** Every test report prints a suppressed exception with the failure. */
  private static final class Report extends Exception {
    private static final long serialVersionUID = 1L;

    Report(String text) {
      super(text, null, false, false);
    }
  }
}
