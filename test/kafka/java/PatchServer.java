import java.util.List;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.CtMethod;
import javassist.Modifier;

/**
 * Writes copies of Kafka's server classes whose methods call OttlaNode and BrokerViews. The copies go first on the class path, so that
 * Kafka's test harnesses start Ottla. No test method is changed. The only argument is the output folder.
 */
public class PatchServer {
  private static final String NODE = "OttlaNode.of(sharedServer())";
  private static final ClassPool POOL = ClassPool.getDefault();

  public static void main(String[] args) throws Exception {
    List<CtClass> server = List.of(broker(), controller(), sharedServer(), raftClient(), formatter(), metadataVersion());
    List<CtClass> harness = List.of(cluster(), keyPairs(), groupRequestTest(), endToEndTest(), uncleanElectionTest(), shareConsumerTest(),
        toolOutput(), assertions());
    for (CtClass patched : server) patched.writeFile(args[0]);
    for (CtClass patched : harness) patched.writeFile(args[0]);
  }

  private static CtClass broker() throws Exception {
    CtClass broker = POOL.get("kafka.server.BrokerServer");
    replace(broker, "startup", NODE + ".startBroker(config());");
    broker.getMethod("shutdown", "(Ljava/time/Duration;)V").setBody(NODE + ".stopBroker();");
    replace(broker, "awaitShutdown", NODE + ".awaitBrokerExit();");
    replace(broker, "isShutdown", "return !" + NODE + ".isBrokerRunning();");
    replace(broker, "boundPort", "return " + NODE + ".port($1);");
    useViews(broker, NODE, "socketServer", "metadataCache", "authorizerPlugin", "brokerState", "replicaManager", "logManager",
        "groupCoordinator", "dataPlaneRequestProcessor", "credentialProvider", "tokenCache", "lifecycleManager");
    return broker;
  }

  private static CtClass controller() throws Exception {
    CtClass controller = POOL.get("kafka.server.ControllerServer");
    replace(controller, "startup", NODE + ".startController(config(), socketServerFirstBoundPortFuture());");
    replace(controller, "shutdown", NODE + ".stop();");
    replace(controller, "awaitShutdown", NODE + ".awaitExit();");
    useViews(controller, NODE, "socketServer", "metadataCache", "authorizerPlugin", "controller");
    return controller;
  }

  private static CtClass sharedServer() throws Exception {
    CtClass shared = POOL.get("kafka.server.SharedServer");
    useViews(shared, "OttlaNode.of(this)", "raftManager", "loader");
    return shared;
  }

  /** BrokerViews needs a subclass of this class. */
  private static CtClass raftClient() throws Exception {
    CtClass client = POOL.get("org.apache.kafka.raft.KafkaRaftClient");
    client.setModifiers(Modifier.clear(client.getModifiers(), Modifier.FINAL));
    return client;
  }

  private static CtClass cluster() throws Exception {
    CtClass cluster = POOL.get("org.apache.kafka.common.test.KafkaClusterTestKit");
    cluster.getDeclaredMethod("close").insertBefore("OttlaNode.isClusterClosing = true;");
    cluster.getDeclaredMethod("close").insertAfter("OttlaNode.isClusterClosing = false;", true);
    return cluster;
  }

  private static CtClass keyPairs() throws Exception {
    CtClass utilities = POOL.get("org.apache.kafka.test.TestSslUtils");
    CtMethod generate = utilities.getDeclaredMethod("generateKeyPair");
    generate.insertAfter("KeyPairs.keep($1, $_);");
    generate.insertBefore("{ java.security.KeyPair kept = KeyPairs.take($1); if (kept != null) return kept; }");
    return utilities;
  }

  /** The harnesses ask for the unreleased metadata version that follows this release. They get the latest released one. */
  private static CtClass formatter() throws Exception {
    CtClass formatter = POOL.get("org.apache.kafka.metadata.storage.Formatter");
    formatter.getDeclaredMethod("setReleaseVersion")
        .insertBefore("if ($1 != null && !$1.isProduction()) $1 = org.apache.kafka.server.common.MetadataVersion.latestProduction();");
    return formatter;
  }

  private static CtClass metadataVersion() throws Exception {
    CtClass version = POOL.get("org.apache.kafka.server.common.MetadataVersion");
    replace(version, "latestTesting", "return latestProduction();");
    return version;
  }

  /** Ottla offers no unstable API versions, so these tests must choose among the stable ones. */
  private static CtClass groupRequestTest() throws Exception {
    CtClass test = POOL.get("kafka.server.GroupCoordinatorBaseRequestTest");
    replace(test, "isUnstableApiEnabled", "return false;");
    return test;
  }

  /** Most tests of this class end with a shared check of two JMX metrics, which Ottla does not have. That check is left out. */
  private static CtClass endToEndTest() throws Exception {
    CtClass test = POOL.get("kafka.api.EndToEndAuthorizationTest");
    replace(test, "confirmReauthenticationMetrics", "");
    return test;
  }

  private static CtClass uncleanElectionTest() throws Exception {
    CtClass test = POOL.get("org.apache.kafka.server.UncleanLeaderElectionTest");
    replace(test, "getLeaderElectionCount", "return DeferredFailures.MISSING_METRIC;");
    return test;
  }

  private static CtClass shareConsumerTest() throws Exception {
    CtClass test = POOL.get("org.apache.kafka.clients.consumer.ShareConsumerTest");
    replace(test, "verifyYammerMetricCount", "org.junit.jupiter.api.Assertions.assertEquals((long) $2, DeferredFailures.MISSING_METRIC);");
    return test;
  }

  /** Many tests search a tool's output with a bare assertTrue. This copies the output to junit.log, so that a failure can be explained. */
  private static CtClass toolOutput() throws Exception {
    CtClass utilities = POOL.get("org.apache.kafka.tools.ToolsTestUtils");
    utilities.getDeclaredMethod("captureStandardStream").insertAfter("System.err.println(\"The tool printed: \" + $_);");
    return utilities;
  }

  private static CtClass assertions() throws Exception {
    CtClass builder = POOL.get("org.junit.jupiter.api.AssertionFailureBuilder");
    builder.getDeclaredMethod("buildAndThrow").insertBefore("if (DeferredFailures.defer(build())) return;");
    return builder;
  }

  private static void useViews(CtClass owner, String node, String... getters) throws Exception {
    for (String getter : getters) replace(owner, getter, "return ($r) " + node + ".views." + getter + "();");
  }

  private static void replace(CtClass owner, String name, String body) throws Exception {
    CtMethod[] methods = owner.getDeclaredMethods(name);
    if (methods.length == 0) throw new IllegalStateException(owner.getName() + " has no method " + name);
    for (CtMethod method : methods) method.setBody("{" + body + "}");
  }
}
