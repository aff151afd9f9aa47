package probe;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.kafka.common.serialization.StringSerializer;

/** Finds the registry through the same setting as Confluent's serializers, which are not on Maven Central. */
public class RegistryProbe extends StringSerializer {
  @Override
  public void configure(Map<String, ?> configs, boolean isKey) {
    try (InputStream types = URI.create(configs.get("schema.registry.url") + "/schemas/types").toURL().openStream()) {
      System.out.println("The registry has the types " + new String(types.readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
