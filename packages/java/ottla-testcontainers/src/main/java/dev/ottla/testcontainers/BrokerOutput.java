package dev.ottla.testcontainers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.testcontainers.containers.output.OutputFrame;

/** The log of one start. As with a Kafka container, it is standard output, and a follower gets it from its first line. */
final class BrokerOutput {
  private final StringBuilder text = new StringBuilder();
  private final List<Consumer<OutputFrame>> followers = new ArrayList<>();

  synchronized void add(String line) {
    text.append(line).append('\n');
    followers.forEach(follower -> follower.accept(frameOf(line)));
  }

  synchronized void follow(Consumer<OutputFrame> follower) {
    text().lines().map(BrokerOutput::frameOf).forEach(follower);
    followers.add(follower);
  }

  synchronized void end() {
    followers.forEach(follower -> follower.accept(OutputFrame.END));
    followers.clear();
  }

  synchronized String text() {
    return text.toString();
  }

  private static OutputFrame frameOf(String line) {
    return new OutputFrame(OutputFrame.OutputType.STDOUT, (line + "\n").getBytes(UTF_8));
  }
}
