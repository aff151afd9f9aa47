package dev.ottla.junit;

import dev.ottla.Ottla;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;
import org.opentest4j.TestAbortedException;

/** Implements {@link OttlaTest}. It is not public, because only that annotation takes the lock for parallel tests. */
final class OttlaExtension
    implements BeforeAllCallback, AfterAllCallback, BeforeEachCallback, AfterEachCallback, ParameterResolver {
  private static final ExtensionContext.Namespace NAMESPACE = ExtensionContext.Namespace.create(OttlaExtension.class);
  /** The key of the broker that the closest {@code @BeforeAll} method got. */
  private static final String SET_UP_BROKER = "set-up";

  @Override
  public void beforeAll(ExtensionContext context) {
    begin(context);
  }

  @Override
  public void afterAll(ExtensionContext context) throws InterruptedException {
    end(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    begin(context);
    Ottla broker = context.getStore(NAMESPACE).get(context.getUniqueId(), BrokerUse.class).broker();
    SpringCheck.check(context, broker);
    refuseSecondBroker(context.getStore(NAMESPACE).get(SET_UP_BROKER, Ottla.class), broker);
  }

  @Override
  public void afterEach(ExtensionContext context) throws InterruptedException {
    end(context);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == Ottla.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    Ottla broker = BrokerLease.brokerOf(context, optionsOf(context));
    if (AnnotationSupport.isAnnotated(parameter.getDeclaringExecutable(), BeforeAll.class)) {
      context.getStore(NAMESPACE).put(SET_UP_BROKER, broker);
    }
    return broker;
  }

  /** Fails a test that would inspect a broker to which the application of its class never writes. */
  private static void refuseSecondBroker(Ottla setUp, Ottla own) {
    if (setUp != null && setUp != own && setUp.isRunning() && !setUp.clients().isEmpty()) {
      throw new ExtensionConfigurationException("This test's @OttlaTest gives it a second broker, but clients are connected"
          + " to the one that @BeforeAll got. Remove the inner annotation, or move the test to a class of its own.");
    }
  }

  private static void begin(ExtensionContext context) {
    OttlaTest options = optionsOf(context);
    context.getStore(NAMESPACE).put(context.getUniqueId(), new BrokerUse(options, BrokerLease.brokerOf(context, options)));
  }

  private static void end(ExtensionContext context) throws InterruptedException {
    BrokerUse use = context.getStore(NAMESPACE).remove(context.getUniqueId(), BrokerUse.class);
    if (use != null) {
      // An interrupt that the test has left would prevent the cleanup. JUnit also clears it, but only later.
      Thread.interrupted();
      context.getExecutionException()
          .filter(failure -> !(failure instanceof TestAbortedException))
          .ifPresent(failure -> failure.addSuppressed(new BrokerEvents(use.report(failure))));
      use.end();
    }
  }

  private static OttlaTest optionsOf(ExtensionContext context) {
    for (ExtensionContext scope = context; scope != null; scope = scope.getParent().orElse(null)) {
      Optional<OttlaTest> options = AnnotationSupport.findAnnotation(scope.getElement(), OttlaTest.class);
      if (options.isPresent()) {
        return options.get();
      }
    }
    throw new ExtensionConfigurationException("Annotate " + context.getDisplayName() + " with @OttlaTest.");
  }
}
