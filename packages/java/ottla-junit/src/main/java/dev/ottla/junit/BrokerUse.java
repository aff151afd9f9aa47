package dev.ottla.junit;

import dev.ottla.Ottla;
import dev.ottla.ResetOptions;
import dev.ottla.TopicSummary;
import dev.ottla.internal.ClusterRecovery;
import dev.ottla.internal.TestStart;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The use of a shared broker by one test or one class, which must not affect the next one. */
final class BrokerUse {
  private final OttlaTest options;
  private final Ottla broker;
  private final Set<String> lastingTopics = new HashSet<>(Set.of("_schemas"));
  private final String start;

  BrokerUse(OttlaTest options, Ottla broker) {
    this.options = options;
    this.broker = broker;
    if (options.reset()) {
      broker.reset(new ResetOptions().keepTopics(options.keepTopics()).schemas(options.resetSchemas()));
      lastingTopics.addAll(List.of(options.keepTopics()));
      broker.topics().forEach(topic -> lastingTopics.add(topic.name()));
    }
    // A reset takes a mark by itself.
    this.start = options.reset() ? "" : TestStart.mark(broker);
  }

  Ottla broker() {
    return broker;
  }

  /** Describes what has happened in the broker during this use. */
  String report(Throwable failure) {
    return broker.failureReportAfter(start, failure);
  }

  /** Undoes what a reset does not: it keeps new topics, and needs every broker. */
  void end() {
    if (!options.reset() || !broker.isRunning()) {
      return;
    }
    ClusterRecovery.recover(broker);
    for (TopicSummary topic : broker.topics()) {
      if (!lastingTopics.contains(topic.name())) {
        broker.deleteTopic(topic.name());
      }
    }
  }
}
