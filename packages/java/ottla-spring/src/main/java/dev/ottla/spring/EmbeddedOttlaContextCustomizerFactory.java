package dev.ottla.spring;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.TestExecutionListeners;

/** Adds the broker to the application context of a test. Spring finds this class in META-INF/spring.factories. */
final class EmbeddedOttlaContextCustomizerFactory implements ContextCustomizerFactory {
  static final String OTTLA_BEAN_NAME = "embeddedOttla";
  private static final String DEFAULTS_SOURCE = "embeddedOttlaDefaults";
  private static final String CLIENT_PREFIX = "spring.kafka.properties.";

  @Override
  public ContextCustomizer createContextCustomizer(Class<?> testClass, List<ContextConfigurationAttributes> unused) {
    EmbeddedOttla annotation = TestContextAnnotationUtils.findMergedAnnotation(testClass, EmbeddedOttla.class);
    if (annotation == null) {
      boolean isGlobal = GlobalBroker.get() != null && !TestContextAnnotationUtils.hasAnnotation(testClass, EmbeddedKafka.class);
      return isGlobal ? new GlobalCustomizer() : null;
    }
    SpringKafkaVersion.check();
    TestExecutionListeners listeners = TestContextAnnotationUtils.findMergedAnnotation(testClass, TestExecutionListeners.class);
    if (annotation.reset() && listeners != null && listeners.mergeMode() == TestExecutionListeners.MergeMode.REPLACE_DEFAULTS) {
      throw new IllegalStateException(
          "reset = true needs mergeMode = MERGE_WITH_DEFAULTS in the @TestExecutionListeners of " + testClass.getName() + ".");
    }
    if (TestContextAnnotationUtils.hasAnnotation(testClass, EmbeddedKafka.class)) {
      throw new IllegalStateException(
          testClass.getName()
              + " has both @EmbeddedOttla and @EmbeddedKafka. Remove @EmbeddedKafka, which may be on a superclass,"
              + " an enclosing class or another annotation.");
    }
    return new Customizer(annotation);
  }

  /** The context does not own the global broker, and never stops it. */
  private record GlobalCustomizer() implements ContextCustomizer {
    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration unused) {
      Customizer.connect(context, GlobalBroker.get());
      // Conditions need the address early, but the context's own broker is known only once its beans are defined.
      context.addBeanFactoryPostProcessor(beans -> {
        if (OtherBroker.replaces(GlobalBroker.get(), context)) {
          ((DefaultSingletonBeanRegistry) beans).destroySingleton(OTTLA_BEAN_NAME);
          context.getEnvironment().getPropertySources().remove(OTTLA_BEAN_NAME);
          context.getEnvironment().getPropertySources().remove(DEFAULTS_SOURCE);
          OtherBroker.startBeforeClients(beans);
        }
      });
    }
  }

  /** This is part of the key in Spring's context cache, so tests with equal annotations share a broker. */
  private record Customizer(EmbeddedOttla annotation) implements ContextCustomizer {
    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration unused) {
      EmbeddedOttlaBroker broker = AnnotatedBroker.start(annotation, context.getEnvironment()::resolvePlaceholders);

      // Spring destroys singletons in reverse order of registration, also after a failed refresh. Unlike a bean
      // definition, this registration therefore stops the broker in every case, and after all of its clients.
      DefaultSingletonBeanRegistry beans = (DefaultSingletonBeanRegistry) context.getBeanFactory();
      beans.registerDisposableBean(EmbeddedKafkaBroker.BEAN_NAME, broker);
      beans.registerSingleton(EmbeddedKafkaBroker.BEAN_NAME, broker);
      connect(context, broker);
      context.addBeanFactoryPostProcessor(factory -> {
        if (EmbeddedOttlaBroker.BOOTSTRAP_SERVERS_PROPERTY.equals(annotation.bootstrapServersProperty())
            && OtherBroker.hasServiceConnection(factory)) {
          throw new IllegalStateException("The application would use the Kafka container of @ServiceConnection instead of"
              + " @EmbeddedOttla. Remove one of them, or set bootstrapServersProperty if the test needs two brokers.");
        }
      });
    }

    static void connect(ConfigurableApplicationContext context, EmbeddedOttlaBroker broker) {
      context.getBeanFactory().registerSingleton(OTTLA_BEAN_NAME, broker.ottla());

      // The next broker overwrites the system properties while this context is still cached, so it gets its own copy
      // with the same precedence.
      MutablePropertySources sources = context.getEnvironment().getPropertySources();
      MapPropertySource addresses = new MapPropertySource(OTTLA_BEAN_NAME, broker.addressProperties());
      if (sources.contains(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME)) {
        sources.addBefore(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME, addresses);
      } else {
        sources.addFirst(addresses);
      }
      Map<String, Object> defaults = new HashMap<>();
      broker.securityProperties().forEach((name, value) -> defaults.put(CLIENT_PREFIX + name, value));
      broker.ottla().schemaRegistryProperties().forEach((name, value) -> defaults.put(CLIENT_PREFIX + name, value));
      addDefaults(context, defaults);
    }

    /** A test may use another registry or another login, so these settings have the lowest precedence. */
    private static void addDefaults(ConfigurableApplicationContext context, Map<String, Object> defaults) {
      MutablePropertySources sources = context.getEnvironment().getPropertySources();
      MapPropertySource source = new MapPropertySource(DEFAULTS_SOURCE, defaults);
      sources.addLast(source);
      // The files of @PropertySource are appended later, while the configuration classes are parsed.
      context.addBeanFactoryPostProcessor(unused -> sources.addLast(source));
    }
  }
}
