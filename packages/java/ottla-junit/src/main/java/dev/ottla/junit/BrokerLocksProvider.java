package dev.ottla.junit;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.parallel.ResourceLocksProvider;

/** Lets JUnit schedule the tests of each broker one at a time. JUnit 5.11 lacks the interface and never loads this class. */
final class BrokerLocksProvider implements ResourceLocksProvider {
  @Override
  public Set<Lock> provideForClass(Class<?> type) {
    return locksOf(type);
  }

  @Override
  public Set<Lock> provideForNestedClass(List<Class<?>> enclosing, Class<?> type) {
    return locksOf(type);
  }

  @Override
  public Set<Lock> provideForMethod(List<Class<?>> enclosing, Class<?> type, Method method) {
    return locksOf(method);
  }

  private static Set<Lock> locksOf(AnnotatedElement element) {
    return BrokerLease.lockName(element).stream().map(Lock::new).collect(Collectors.toSet());
  }
}
