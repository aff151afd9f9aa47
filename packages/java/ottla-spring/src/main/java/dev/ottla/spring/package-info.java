/** Runs Ottla in Spring tests. Start with {@link dev.ottla.spring.EmbeddedOttla}. */
package dev.ottla.spring;
