package dev.ottla.spring.tests;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs test classes in a launcher of their own, to see how they fail. */
final class Runs {
  private Runs() {}

  static List<Throwable> failures(Map<String, String> properties, Class<?>... classes) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request().configurationParameters(properties)
        .selectors(Arrays.stream(classes).map(DiscoverySelectors::selectClass).toList()).build(), listener);
    assertThat(listener.getSummary().getTestsFoundCount()).isPositive();
    return listener.getSummary().getFailures().stream().map(failure -> failure.getException()).toList();
  }

  static Throwable failure(Class<?> testClass) {
    List<Throwable> failures = failures(Map.of(), testClass);
    assertThat(failures).hasSize(1);
    return failures.get(0);
  }
}
