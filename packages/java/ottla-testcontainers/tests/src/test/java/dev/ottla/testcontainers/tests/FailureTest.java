package dev.ottla.testcontainers.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.ottla.Seek;
import dev.ottla.testcontainers.OttlaContainer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;

@ExtendWith(NoDocker.class)
class FailureTest {
  @Testcontainers
  static class Failing {
    @Container
    final OttlaContainer kafka = new OttlaContainer();
    @Container
    final OttlaContainer withoutFindings = new OttlaContainer();

    @Test
    void fails() {
      kafka.ottla().createTopic("orders", 1);
      kafka.ottla().seek("crm", Seek.toLatest().topic("orders"));
      throw new AssertionError("on purpose");
    }
  }

  @Test
  void addsTheFindingsToAFailure() {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(LauncherDiscoveryRequestBuilder.request().selectors(selectClass(Failing.class)).build(), listener);
    Throwable failure = listener.getSummary().getFailures().get(0).getException();
    assertThat(failure).hasMessage("on purpose");
    assertThat(failure.getSuppressed()).hasSize(2);
    assertThat(failure.getSuppressed()[0]).hasMessageContainingAll("Ottla's report:", "no topic to show");
    assertThat(failure.getSuppressed()[1]).hasMessageContainingAll("Ottla's report:", "orders +0", "Group \"crm\"");
  }
}
