package com.example.micronaut;

import dev.ottla.Ottla;
import io.micronaut.test.support.TestPropertyProvider;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Gives all subclasses one broker, which ends with the JVM. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS) // TestPropertyProvider needs this lifecycle.
public abstract class OttlaTestBase implements TestPropertyProvider {
  protected static final Ottla KAFKA = Ottla.builder().topic("orders").topic("invoices")
      .config("ottla.short.waits.enable", true).start();

  @RegisterExtension
  final AfterTestExecutionCallback report = test ->
      test.getExecutionException()
          .ifPresent(failure -> failure.addSuppressed(new Exception(KAFKA.failureReportAfter("", failure))));

  @Override
  public Map<String, String> getProperties() {
    return Map.of(
        "kafka.bootstrap.servers", KAFKA.bootstrapServers(),
        "kafka.schema.registry.url", KAFKA.schemaRegistryUrl());
  }

  @BeforeEach
  protected void resetKafka() {
    KAFKA.reset();
  }
}
