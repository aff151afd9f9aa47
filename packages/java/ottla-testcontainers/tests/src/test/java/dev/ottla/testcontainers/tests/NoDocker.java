package dev.ottla.testcontainers.tests;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.mockito.Mockito;
import org.springframework.test.util.ReflectionTestUtils;
import org.testcontainers.DockerClientFactory;

/** Replaces Testcontainers' access to Docker, and fails a class that uses it, even on a machine that has Docker. */
final class NoDocker implements BeforeAllCallback, AfterAllCallback {
  private final DockerClientFactory factory = Mockito.mock(DockerClientFactory.class);

  @Override
  public void beforeAll(ExtensionContext context) {
    ReflectionTestUtils.setField(DockerClientFactory.class, "instance", factory);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    Mockito.verifyNoInteractions(factory);
  }
}
