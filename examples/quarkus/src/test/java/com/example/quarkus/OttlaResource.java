package com.example.quarkus;

import dev.ottla.Ottla;
import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import java.util.Map;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Starts a broker before the application, and sets the tests' fields of type Ottla. */
public class OttlaResource implements QuarkusTestResourceLifecycleManager {
  private static Ottla kafka;

  @Override
  public Map<String, String> start() {
    kafka = Ottla.builder().topic("orders").topic("invoices")
        .config("ottla.short.waits.enable", true).start();
    return Map.of(
        "kafka.bootstrap.servers", kafka.bootstrapServers(),
        "mp.messaging.connector.smallrye-kafka.schema.registry.url", kafka.schemaRegistryUrl());
  }

  @Override
  public void inject(TestInjector injector) {
    injector.injectIntoFields(kafka, new TestInjector.MatchesType(Ottla.class));
  }

  @Override
  public void stop() {
    if (kafka != null) kafka.close();
  }

  /** Resets the broker before each test, and adds its events to a failure. */
  public static class EachTest implements BeforeEachCallback, AfterTestExecutionCallback {
    @Override
    public void beforeEach(ExtensionContext test) {
      kafka.reset();
    }

    @Override
    public void afterTestExecution(ExtensionContext test) {
      test.getExecutionException()
          .ifPresent(failure -> failure.addSuppressed(new Exception(kafka.failureReportAfter("", failure))));
    }
  }
}
