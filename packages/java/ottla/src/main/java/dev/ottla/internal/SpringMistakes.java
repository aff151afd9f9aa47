package dev.ottla.internal;

import java.util.Arrays;

/** Detects a broker that a Spring application would not use, also without ottla-spring. It is not part of the API. */
public final class SpringMistakes {
  /** The name of Spring Boot's annotation. */
  public static final String SERVICE_CONNECTION = "org.springframework.boot.testcontainers.service.connection.ServiceConnection";

  private SpringMistakes() {}

  /** Explains why the annotation has no effect on a bean. */
  public static String ignoredServiceConnection(String bean) {
    return "Spring Boot ignores @ServiceConnection on the Ottla bean \"" + bean + "\", because it is not a container, so the"
        + " application would keep its configured broker. Return an OttlaContainer (dev.ottla:ottla-testcontainers), or"
        + " replace the bean with @EmbeddedOttla (dev.ottla:ottla-spring).";
  }

  /** Throws if a calling method returns an Ottla and has {@code @ServiceConnection}. */
  public static void checkCallers() {
    StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE).forEach(frame -> {
      if (frame.getDescriptor().endsWith(")Ldev/ottla/Ottla;") && hasServiceConnection(frame)) {
        throw new IllegalStateException(ignoredServiceConnection(frame.getMethodName()));
      }
    });
  }

  private static boolean hasServiceConnection(StackWalker.StackFrame frame) {
    try {
      Class<?>[] parameters = frame.getMethodType().parameterArray();
      return Arrays.stream(frame.getDeclaringClass().getDeclaredMethod(frame.getMethodName(), parameters).getAnnotations())
          .anyMatch(annotation -> SERVICE_CONNECTION.equals(annotation.annotationType().getName()));
    } catch (NoSuchMethodException | LinkageError | TypeNotPresentException e) {
      // Spring cannot inspect such a class either, so it declares no beans.
      return false;
    }
  }
}
