import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import javassist.bytecode.ClassFile;

/** Prints every concrete test class that uses one of Kafka's harnesses for starting brokers, from the test jars on the class path. */
public class ListCandidates {
  private static final Pattern TEST = Pattern.compile("jupiter/api/Test;|ParameterizedTest;|api/Cluster(Test|Tests|Template);");
  private static final Pattern HARNESS =
      Pattern.compile("QuorumTestHarness|api/Cluster(Test|Template)|KafkaClusterTestKit|EmbeddedKafkaCluster|EmbeddedConnect");

  private record Scanned(boolean isAbstract, String superclass, boolean hasTests, boolean usesHarness) {}

  private static final Map<String, Scanned> CLASSES = new TreeMap<>();

  public static void main(String[] args) throws IOException {
    for (String path : System.getProperty("java.class.path").split(File.pathSeparator)) {
      if (path.endsWith("-test.jar")) scan(path);
    }
    CLASSES.forEach((name, scanned) -> {
      if (!scanned.isAbstract() && inherits(scanned, Scanned::hasTests) && inherits(scanned, Scanned::usesHarness)) System.out.println(name);
    });
  }

  private static void scan(String path) throws IOException {
    try (JarFile jar = new JarFile(path)) {
      for (JarEntry entry : Collections.list(jar.entries())) {
        if (!entry.getName().endsWith(".class")) continue;
        byte[] bytes = jar.getInputStream(entry).readAllBytes();
        ClassFile file = new ClassFile(new DataInputStream(new ByteArrayInputStream(bytes)));
        // A class file holds the names of the classes and annotations that it uses as plain text.
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        CLASSES.put(file.getName(), new Scanned(file.isAbstract(), file.getSuperclass(), TEST.matcher(text).find(), HARNESS.matcher(text).find()));
      }
    }
  }

  private static boolean inherits(Scanned scanned, Predicate<Scanned> property) {
    return scanned != null && (property.test(scanned) || inherits(CLASSES.get(scanned.superclass()), property));
  }
}
