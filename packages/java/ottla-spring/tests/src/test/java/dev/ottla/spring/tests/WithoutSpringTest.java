package dev.ottla.spring.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.ottla.Ottla;
import dev.ottla.spring.EmbeddedOttla;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.condition.EmbeddedKafkaCondition;

/** Runs a test class with its own launcher, to see what is left afterwards. */
class WithoutSpringTest {
  private static final List<Ottla> STARTED = new ArrayList<>();

  @Retention(RetentionPolicy.RUNTIME)
  @EmbeddedOttla(topics = "outer")
  @interface Composed {}

  @Composed
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class Subject {
    final EmbeddedKafkaBroker outer = EmbeddedKafkaCondition.getBroker();

    @BeforeAll
    void remember(Ottla kafka) {
      STARTED.add(kafka);
    }

    @AfterAll
    void outlivesTheNestedBroker(Ottla kafka) {
      assertThat(kafka.isRunning()).isTrue();
      assertThat(STARTED.get(1).isRunning()).isFalse();
      assertThat(EmbeddedKafkaCondition.getBroker()).isSameAs(outer);
    }

    @Test
    void getsParameters(EmbeddedKafkaBroker broker, Ottla kafka) {
      assertThat(broker).isSameAs(outer);
      assertThat(broker.getTopics()).containsExactly("outer");
      assertThat(System.getProperty("spring.embedded.kafka.brokers")).isEqualTo(kafka.bootstrapServers());
    }

    @Nested
    class Inner {
      @Test
      void sharesTheBroker(EmbeddedKafkaBroker broker) {
        assertThat(broker).isSameAs(outer);
      }
    }

    @Nested
    @EmbeddedOttla(topics = "inner")
    class InnerWithAnnotation {
      @Test
      void hasItsOwnBroker(EmbeddedKafkaBroker broker, Ottla kafka) {
        STARTED.add(kafka);
        assertThat(broker.getTopics()).containsExactly("inner");
        assertThat(EmbeddedKafkaCondition.getBroker()).isSameAs(broker);
      }
    }
  }

  @Test
  void brokerLivesAsLongAsItsClass() {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(LauncherDiscoveryRequestBuilder.request().selectors(selectClass(Subject.class)).build(), listener);
    TestExecutionSummary summary = listener.getSummary();
    assertThat(summary.getFailures()).extracting(TestExecutionSummary.Failure::getException).isEmpty();
    assertThat(summary.getTestsSucceededCount()).isEqualTo(3);
    assertThat(STARTED).hasSize(2).noneMatch(Ottla::isRunning);
    assertThat(EmbeddedKafkaCondition.getBroker()).isNull();
  }
}
