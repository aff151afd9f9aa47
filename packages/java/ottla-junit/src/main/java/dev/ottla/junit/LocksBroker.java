package dev.ottla.junit;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Directly on {@link OttlaTest}, this lock would cause a compiler warning with JUnit 5.11, which lacks providers. */
@Retention(RetentionPolicy.RUNTIME)
@ResourceLock(value = "dev.ottla.junit.OttlaTest", mode = ResourceAccessMode.READ, providers = BrokerLocksProvider.class)
@interface LocksBroker {}
