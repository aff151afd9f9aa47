package dev.ottla.spring;

import dev.ottla.Ottla;
import java.util.LinkedHashSet;
import java.util.Set;
import org.springframework.context.ApplicationContext;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.TestExecutionListener;

/** Begins and ends a {@link BrokerUse} for each broker in a test's context. Spring finds it in META-INF/spring.factories. */
final class OttlaTestExecutionListener implements TestExecutionListener {
  private static final String USES = OttlaTestExecutionListener.class.getName();

  @Override
  public void beforeTestMethod(TestContext test) {
    EmbeddedOttla annotation = TestContextAnnotationUtils.findMergedAnnotation(test.getTestClass(), EmbeddedOttla.class);
    if (annotation == null && !test.hasApplicationContext()) {
      return;
    }
    ApplicationContext context = test.getApplicationContext();
    Set<Ottla> brokers = new LinkedHashSet<>(context.getBeansOfType(Ottla.class, false, false).values());
    if (SpringKafkaVersion.isSupported()) {
      for (EmbeddedOttlaBroker bean : context.getBeansOfType(EmbeddedOttlaBroker.class, false, false).values()) {
        if (bean.isStarted()) {
          brokers.add(bean.ottla());
        }
      }
    }
    Object annotated = annotation == null ? null : context.getBean(EmbeddedOttlaContextCustomizerFactory.OTTLA_BEAN_NAME);
    test.setAttribute(USES, brokers.stream()
        .map(broker -> new BrokerUse(
            broker, broker == annotated ? annotation : null, context.getEnvironment()::resolvePlaceholders))
        .toArray(BrokerUse[]::new));
  }

  @Override
  public void afterTestMethod(TestContext test) throws InterruptedException {
    if (test.removeAttribute(USES) instanceof BrokerUse[] uses) {
      for (BrokerUse use : uses) {
        use.end(test.getTestException());
      }
    }
  }
}
