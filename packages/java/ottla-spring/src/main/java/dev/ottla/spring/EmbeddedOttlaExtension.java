package dev.ottla.spring;

import dev.ottla.Ottla;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.test.context.junit.jupiter.SpringExtension;
import org.springframework.util.ClassUtils;

/** Runs the broker of a JUnit Jupiter test that has no application context. It does nothing in a Spring test. */
final class EmbeddedOttlaExtension
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, TestInstancePreConstructCallback, ParameterResolver {
  private static final ExtensionContext.Namespace NAMESPACE =
      ExtensionContext.Namespace.create(EmbeddedOttlaExtension.class);

  @Override
  public void beforeAll(ExtensionContext context) {
    ownerOf(context).ifPresent(EmbeddedOttlaExtension::brokerOf);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    ownerOf(context).filter(owner -> brokerOf(owner).isStarted()).ifPresent(owner -> context.getStore(NAMESPACE).put(
        BrokerUse.class,
        new BrokerUse(brokerOf(owner).ottla(), annotationOf(owner.getRequiredTestClass()), UnaryOperator.identity())));
  }

  @Override
  public void afterEach(ExtensionContext context) throws InterruptedException {
    if (context.getStore(NAMESPACE).remove(BrokerUse.class) instanceof BrokerUse use) {
      use.end(context.getExecutionException().orElse(null));
    }
  }

  /** With {@code Lifecycle.PER_CLASS}, field initializers run before {@link #beforeAll}. */
  @Override
  public void preConstructTestInstance(TestInstanceFactoryContext unused, ExtensionContext context) {
    beforeAll(context);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return (type == Ottla.class || type == EmbeddedKafkaBroker.class || type == EmbeddedOttlaBroker.class)
        && ownerOf(context).isPresent();
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    EmbeddedOttlaBroker broker = brokerOf(ownerOf(context).orElseThrow());
    return parameter.getParameter().getType() == Ottla.class ? broker.ottla() : broker;
  }

  /** Returns the context of the innermost annotated class, or nothing if Spring runs the test. */
  private static Optional<ExtensionContext> ownerOf(ExtensionContext context) {
    if (context.getElement().orElse(null) instanceof Class<?> testClass) {
      if (usesSpring(testClass)) {
        return Optional.empty();
      }
      if (annotationOf(testClass) != null) {
        return Optional.of(context);
      }
    }
    return context.getParent().flatMap(EmbeddedOttlaExtension::ownerOf);
  }

  private static EmbeddedOttla annotationOf(Class<?> testClass) {
    return AnnotatedElementUtils.findMergedAnnotation(testClass, EmbeddedOttla.class);
  }

  private static boolean usesSpring(Class<?> testClass) {
    return MergedAnnotations.search(MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)
        .withEnclosingClasses(ClassUtils::isInnerClass)
        .from(testClass)
        .stream(ExtendWith.class)
        .flatMap(extendWith -> Arrays.stream(extendWith.getClassArray("value")))
        .anyMatch(SpringExtension.class::isAssignableFrom);
  }

  private static EmbeddedOttlaBroker brokerOf(ExtensionContext owner) {
    // A store also returns the values of enclosing classes, so each class has its own key.
    ExtensionContext.Store store = owner.getStore(NAMESPACE);
    ClassBroker started = store.get(owner.getUniqueId(), ClassBroker.class);
    if (started == null) {
      started = start(owner.getRequiredTestClass());
      store.put(owner.getUniqueId(), started);
    }
    return started.broker();
  }

  private static ClassBroker start(Class<?> testClass) {
    EmbeddedOttlaBroker broker = AnnotatedBroker.start(annotationOf(testClass), UnaryOperator.identity());
    return new ClassBroker(broker, ConditionBroker.replace(broker));
  }

  /** JUnit closes this after the class has run. Up to 5.12 it looks for the first interface, and later the second. */
  @SuppressWarnings("deprecation")
  private record ClassBroker(EmbeddedOttlaBroker broker, EmbeddedKafkaBroker enclosing)
      implements ExtensionContext.Store.CloseableResource, AutoCloseable {
    @Override
    public void close() {
      ConditionBroker.replace(enclosing);
      broker.destroy();
    }
  }
}
