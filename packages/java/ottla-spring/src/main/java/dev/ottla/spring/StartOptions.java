package dev.ottla.spring;

import dev.ottla.Ottla;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.springframework.beans.BeanUtils;
import org.springframework.util.Assert;

/** Passes on the attributes that {@code @EmbeddedKafka} lacks. Defaults are left out, so that a project file applies. */
record StartOptions(EmbeddedOttlaBroker broker, UnaryOperator<String> placeholders) {
  void apply(EmbeddedOttla annotation) {
    text(annotation.emulate(), Ottla.Builder::emulate);
    text(annotation.releaseVersion(), Ottla.Builder::releaseVersion);
    text(annotation.host(), Ottla.Builder::host);
    text(annotation.logLevel(), Ottla.Builder::logLevel);
    path(annotation.dataDir(), Ottla.Builder::dataDir);
    path(annotation.from(), Ottla.Builder::from);
    path(annotation.schemaDir(), Ottla.Builder::schemaDir);
    path(annotation.schemaExport(), Ottla.Builder::schemaExport);
    when(annotation.tls(), builder -> builder.tls(true));
    when(annotation.kerberos(), builder -> builder.kerberos(true));
    when(annotation.awsIam(), builder -> builder.awsIam(true));
    when(annotation.oidc(), builder -> builder.oidc(true));
    when(annotation.acl(), builder -> builder.acl(true));
    when(annotation.zeroBasedIds(), builder -> builder.config("node.id", 0));
    when(!annotation.shortcuts(), builder -> builder.shortcuts(false));
    when(!annotation.schemaRegistry(), builder -> builder.schemaRegistry(false));
    when(annotation.registryPort() != -1, builder -> builder.registryPort(annotation.registryPort()));
    when(annotation.metricsPort() != -1, builder -> builder.metricsPort(annotation.metricsPort()));
    when(annotation.startTimeout() != 0, builder -> builder.startTimeout(Duration.ofSeconds(annotation.startTimeout())));
    for (String user : annotation.users()) {
      String[] parts = placeholders.apply(user).split(":", 2);
      Assert.isTrue(parts.length == 2, "Each of the users of @EmbeddedOttla must be name:password.");
      broker.customize(builder -> builder.user(parts[0], parts[1]));
    }
    for (Class<? extends Consumer<Ottla.Builder>> customizer : annotation.customizers()) {
      broker.customize(BeanUtils.instantiateClass(customizer));
    }
  }

  private void when(boolean isSet, Consumer<Ottla.Builder> option) {
    if (isSet) {
      broker.customize(option);
    }
  }

  private void text(String attribute, BiConsumer<Ottla.Builder, String> option) {
    String value = placeholders.apply(attribute);
    when(!value.isBlank(), builder -> option.accept(builder, value));
  }

  private void path(String attribute, BiConsumer<Ottla.Builder, Path> option) {
    text(attribute, (builder, value) -> option.accept(builder, Path.of(value)));
  }
}
