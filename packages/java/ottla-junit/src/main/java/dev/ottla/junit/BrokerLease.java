package dev.ottla.junit;

import dev.ottla.Ottla;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** Reserves a broker for a class or a test, and keeps it running until JUnit closes that context. */
@SuppressWarnings("deprecation") // Before 5.13, JUnit closes only a CloseableResource.
final class BrokerLease implements ExtensionContext.Store.CloseableResource, AutoCloseable {
  private static final ExtensionContext.Namespace NAMESPACE = ExtensionContext.Namespace.create(BrokerLease.class);
  private static final boolean HAS_LOCK_PROVIDERS =
      ReflectionSupport.tryToLoadClass("org.junit.jupiter.api.parallel.ResourceLocksProvider").toOptional().isPresent();
  private static final Map<String, ReentrantLock> LOCKS = new ConcurrentHashMap<>();
  /** A JVM has one Kerberos configuration. A customizer or a project file can enable it, so only a start reveals it. */
  private static final ReentrantLock KERBEROS = new ReentrantLock();

  private final String owner;
  private final SharedBroker shared;
  private final ReentrantLock children = new ReentrantLock();
  private final List<ReentrantLock> held = new ArrayList<>();
  private boolean hasKerberos;

  private BrokerLease(String owner, SharedBroker shared) {
    this.owner = owner;
    this.shared = shared;
  }

  /** Returns the context's broker, after waiting until no other test uses it. */
  static Ottla brokerOf(ExtensionContext context, OttlaTest options) {
    ExtensionContext.Store store = context.getStore(NAMESPACE);
    BrokerLease closest = store.get(BrokerLease.class, BrokerLease.class);
    if (closest != null && closest.owner.equals(context.getUniqueId())) {
      return closest.shared.running();
    }
    BrokerLease lease = new BrokerLease(context.getUniqueId(), SharedBroker.retain(options));
    store.put(BrokerLease.class, lease);
    if (!HAS_LOCK_PROVIDERS) {
      lease.lockWithoutProviders(context, closest);
    }
    Ottla broker = lease.shared.running();
    lease.hasKerberos = closest != null && closest.hasKerberos;
    if (broker.kerberos() != null && !lease.hasKerberos) {
      lease.hold(KERBEROS);
      lease.hasKerberos = true;
    }
    return broker;
  }

  /** Two brokers whose hash codes collide only lose their parallelism. */
  static Optional<String> lockName(AnnotatedElement element) {
    return AnnotationSupport.findAnnotation(element, OttlaTest.class).map(options -> "dev.ottla.broker." + options.hashCode());
  }

  /** Does on JUnit 5.11 what later versions do: the outermost scope takes all its locks in order, which avoids deadlocks. */
  private void lockWithoutProviders(ExtensionContext context, BrokerLease parent) {
    if (parent == null) {
      Set<AnnotatedElement> scopes = new HashSet<>();
      collectScopes(context.getTestMethod().isPresent() ? context.getRequiredTestMethod() : context.getRequiredTestClass(),
          scopes);
      scopes.stream().flatMap(scope -> lockName(scope).stream()).distinct().sorted()
          .forEach(name -> hold(LOCKS.computeIfAbsent(name, key -> new ReentrantLock())));
    } else {
      hold(parent.children);
    }
    if (context.getTestMethod().isEmpty()) {
      keepOrderOfTests(context);
    }
  }

  private static void collectScopes(AnnotatedElement element, Set<AnnotatedElement> scopes) {
    if (scopes.add(element) && element instanceof Class<?> type) {
      scopes.addAll(AnnotationSupport.findAnnotatedMethods(type, OttlaTest.class, HierarchyTraversalMode.TOP_DOWN));
      ReflectionSupport.findNestedClasses(type, nested -> AnnotationSupport.isAnnotated(nested, Nested.class))
          .forEach(nested -> collectScopes(nested, scopes));
    }
  }

  /** Runs a class's tests in its own thread, as a resource lock would. JUnit 5.11 has no public way to do that. */
  private static void keepOrderOfTests(ExtensionContext context) {
    try {
      Object descriptor = ReflectionSupport.invokeMethod(
          ReflectionSupport.findMethod(context.getClass(), "getTestDescriptor").orElseThrow(), context);
      Method setter = ReflectionSupport.findMethod(descriptor.getClass(), "setDefaultChildExecutionMode",
          "org.junit.platform.engine.support.hierarchical.Node$ExecutionMode").orElseThrow();
      ReflectionSupport.invokeMethod(setter, descriptor, setter.getParameterTypes()[0].getField("SAME_THREAD").get(null));
    } catch (ReflectiveOperationException | RuntimeException ignored) {
      // The module path forbids the access. The tests still run one at a time, in any order.
    }
  }

  private void hold(ReentrantLock lock) {
    if (lock.isHeldByCurrentThread()) {
      throw new ExtensionConfigurationException("JUnit started this test inside another one that uses its broker. "
          + "Use JUnit 5.12 or later, or remove @Execution(CONCURRENT) from the classes with @OttlaTest.");
    }
    try {
      // The pool adds a thread while this one waits, so the tests of other brokers continue.
      ForkJoinPool.managedBlock(new ForkJoinPool.ManagedBlocker() {
        @Override
        public boolean block() {
          lock.lock();
          return true;
        }

        @Override
        public boolean isReleasable() {
          return lock.isHeldByCurrentThread() || lock.tryLock();
        }
      });
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("The thread was interrupted while it waited for its broker.", e);
    }
    held.add(lock);
  }

  @Override
  public void close() {
    held.forEach(ReentrantLock::unlock);
    shared.release();
  }
}
