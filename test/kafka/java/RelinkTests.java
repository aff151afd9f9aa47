import java.util.Arrays;
import java.util.List;
import java.util.Map;
import javassist.CannotCompileException;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.expr.ExprEditor;
import javassist.expr.MethodCall;

/**
 * Writes copies of the test classes of 4.3.1 that refer to something that 4.4.0 has moved or removed. Only those references change, and the copies
 * are used on Apache Kafka too. The only argument is the output folder.
 */
public class RelinkTests {
  private static final List<String> CLASSES = List.of(
      "clients.admin.DeleteTopicTest",
      "clients.consumer.ConsumerBounceTest",
      "clients.consumer.ShareConsumerTest",
      "clients.producer.ProducerFailureHandlingTest",
      "clients.producer.ProducerIdExpirationTest",
      "clients.producer.ProducerSendWhileDeletionTest",
      "streams.integration.SmokeTestDriverIntegrationTest");

  private static final Map<String, String> MOVED_CLASSES = Map.of(
      "kafka.log.LogManager", "org.apache.kafka.storage.internals.log.LogManager",
      "org.apache.kafka.common.utils.Exit", "org.apache.kafka.common.utils.internals.Exit",
      "org.apache.kafka.common.utils.Exit$Procedure", "org.apache.kafka.common.utils.internals.Exit$Procedure",
      "org.apache.kafka.common.utils.LogContext", "org.apache.kafka.common.utils.internals.LogContext");

  public static void main(String[] args) throws Exception {
    for (String name : CLASSES) {
      CtClass test = ClassPool.getDefault().get("org.apache.kafka." + name);
      MOVED_CLASSES.forEach(test::replaceClassName);
      test.instrument(new CallRemovedMethods());
      test.writeFile(args[0]);
    }
  }

  private static class CallRemovedMethods extends ExprEditor {
    @Override
    public void edit(MethodCall call) throws CannotCompileException {
      String name = call.getMethodName();
      if (Arrays.stream(RemovedMethods.class.getDeclaredMethods()).noneMatch(method -> method.getName().equals(name))) return;
      boolean isStatic = call.getClassName().equals("kafka.utils.TestUtils");
      call.replace("$_ = ($r) RemovedMethods." + name + (isStatic ? "($$);" : "($0, $$);"));
    }
  }
}
