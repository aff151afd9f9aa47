package dev.ottla.spring;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.TopicPartition;

/** Subscribes a consumer, and waits until it has its partitions and positions. */
final class Subscription implements ConsumerRebalanceListener {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(20);

  /** The consumer calls the listener on the polling thread, so this needs no synchronization. */
  private boolean isAssigned;

  private Subscription() {}

  static void start(Consumer<?, ?> consumer, List<String> topics, boolean seekToEnd) {
    Subscription subscription = new Subscription();
    consumer.subscribe(topics, subscription);
    long startNanos = System.nanoTime();
    while (!subscription.isAssigned) {
      if (System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
        throw new IllegalStateException(
            "The consumer got no partitions of "
                + topics
                + " within "
                + TIMEOUT.toSeconds()
                + " s. Check its bootstrap.servers, and close other consumers of its group that no longer poll.");
      }
      consumer.poll(POLL_TIMEOUT);
    }
    Collection<TopicPartition> partitions = consumer.assignment();
    if (seekToEnd) {
      consumer.seekToEnd(partitions);
    } else {
      consumer.seekToBeginning(partitions);
    }
    // Seeks are lazy. Without this, the end would include the records that the test writes before its next poll.
    partitions.forEach(consumer::position);
  }

  @Override
  public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
    isAssigned = true;
  }

  @Override
  public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
    isAssigned = false;
  }
}
