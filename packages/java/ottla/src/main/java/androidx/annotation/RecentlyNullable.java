package androidx.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a result or a parameter of Ottla's packages that can be null.
 *
 * <p>Kotlin recognizes this name, and only warns about an unchecked use, so programs that were written without the marks
 * still compile. JSpecify's marks cause errors, and so do JSR 305's with the {@code -Xjsr305=strict} of Spring projects.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.PARAMETER, ElementType.FIELD})
public @interface RecentlyNullable {}
