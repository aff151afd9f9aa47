package dev.ottla.spring;

import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/** Starts one broker for all tests if {@code ottla.global.enabled} is true. The JUnit Platform loads it as a service. */
public final class GlobalOttlaListener implements TestExecutionListener {
  /** Only the service loader calls this. */
  public GlobalOttlaListener() {}

  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    GlobalBroker.startIfEnabled(name -> plan.getConfigurationParameters().get(name).map(String::strip));
  }
}
