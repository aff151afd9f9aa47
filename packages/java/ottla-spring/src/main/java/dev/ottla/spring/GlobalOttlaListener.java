package dev.ottla.spring;

import org.junit.platform.engine.ConfigurationParameters;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;

/** Starts one broker for all tests if {@code ottla.global.enabled} is true. The JUnit Platform loads it as a service. */
public final class GlobalOttlaListener implements TestExecutionListener {
  /** Only the service loader calls this. */
  public GlobalOttlaListener() {}

  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    GlobalBroker.startIfEnabled(name -> parametersOf(plan).get(name).map(String::strip));
  }

  private static ConfigurationParameters parametersOf(TestPlan plan) {
    try {
      return plan.getConfigurationParameters();
    } catch (NoSuchMethodError e) {
      // Before JUnit 5.8, only a request has the system properties and junit-platform.properties.
      return LauncherDiscoveryRequestBuilder.request().build().getConfigurationParameters();
    }
  }
}
