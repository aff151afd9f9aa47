package dev.ottla.spring;

import dev.ottla.Ottla;
import dev.ottla.internal.SpringMistakes;
import java.lang.annotation.Annotation;
import java.util.List;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/** Refuses {@code @ServiceConnection} on an {@link Ottla} bean. It is a record so that cached contexts still match. */
record ServiceConnectionCheck() implements ContextCustomizerFactory, ContextCustomizer {
  private static final String ANNOTATION = SpringMistakes.SERVICE_CONNECTION;

  @Override
  public ContextCustomizer createContextCustomizer(Class<?> testClass, List<ContextConfigurationAttributes> unused) {
    return ClassUtils.isPresent(ANNOTATION, null) ? this : null;
  }

  @Override
  public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration unused) {
    Class<? extends Annotation> annotation = ClassUtils.resolveClassName(ANNOTATION, null).asSubclass(Annotation.class);
    context.addBeanFactoryPostProcessor(beans -> {
      for (String name : beans.getBeanNamesForType(Ottla.class, true, false)) {
        Assert.state(beans.findAnnotationOnBean(name, annotation, false) == null,
            () -> SpringMistakes.ignoredServiceConnection(name));
      }
    });
  }
}
