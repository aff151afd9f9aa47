package dev.ottla;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link UserProgram} in JVMs with their own environment. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SeparateJvmTest {
  private final List<Process> jvms = new ArrayList<>();

  @AfterEach
  void killJvms() {
    jvms.forEach(Process::destroyForcibly);
  }

  private Process launch(Map<String, String> environment, List<String> options, String... arguments) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", System.getProperty("java.class.path"));
    builder.command().addAll(options);
    builder.command().add(UserProgram.class.getName());
    builder.command().addAll(List.of(arguments));
    builder.environment().putAll(environment);
    Process jvm = builder.redirectErrorStream(true).start();
    jvms.add(jvm);
    return jvm;
  }

  private static long awaitBrokerPid(Process jvm) throws IOException {
    StringBuilder output = new StringBuilder();
    for (String line = jvm.inputReader().readLine(); line != null; line = jvm.inputReader().readLine()) {
      if (line.matches("a \\d+")) {
        return Long.parseLong(line.substring(2));
      }
      output.append(line).append('\n');
    }
    throw new AssertionError(output);
  }

  /** An orphan that has ended stays a zombie, without a command, until the init process collects it. */
  private static void awaitEnd(long pid) throws InterruptedException {
    while (ProcessHandle.of(pid).flatMap(process -> process.info().command()).isPresent()) {
      Thread.sleep(20);
    }
  }

  private static void finish(Process jvm) throws IOException, InterruptedException {
    long pid = awaitBrokerPid(jvm);
    jvm.getOutputStream().close();
    assertEquals(0, jvm.waitFor());
    awaitEnd(pid);
  }

  private static List<Path> list(Path folder, String prefix) throws IOException {
    try (Stream<Path> paths = Files.list(folder)) {
      return paths.filter(path -> path.getFileName().toString().startsWith(prefix)).toList();
    }
  }

  @Test
  void sharesANewCacheFolderAndRepairsIt(@TempDir Path folder) throws IOException, InterruptedException {
    Path cache = folder.resolve("a cache with spaces");
    Map<String, String> environment = Map.of("OTTLA_CACHE_DIR", cache.toString());
    for (Process jvm : List.of(launch(environment, List.of()), launch(environment, List.of()), launch(environment, List.of()))) {
      finish(jvm);
    }
    assertEquals(List.of(), list(cache, ".unpacking"));
    assertEquals(1, list(cache, "ottla-").size());

    Installation installation = Installation.find(Platform.current(), environment, getClass().getClassLoader());
    byte[] main = Files.readAllBytes(installation.main());
    Files.write(installation.main(), new byte[main.length]);
    Path manifest = list(cache, "ottla-").get(0).resolve("package.json");
    Files.delete(manifest);
    assertTrue(installation.node().toFile().setExecutable(false, false));
    for (Process jvm : List.of(launch(environment, List.of()), launch(environment, List.of()))) {
      finish(jvm);
    }
    assertArrayEquals(main, Files.readAllBytes(installation.main()));
    assertTrue(Files.exists(manifest));
  }

  @Test
  void ignoresProxiesAndTheApplicationsVariables() throws IOException, InterruptedException {
    try (ServerSocket proxy = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
      int port = proxy.getLocalPort();
      String url = "http://127.0.0.1:" + port;
      finish(launch(
          Map.of("HTTP_PROXY", url, "http_proxy", url, "NO_PROXY", "", "no_proxy", "", "NODE_USE_ENV_PROXY", "1",
              "NODE_OPTIONS", "--require=missing-module", "KAFKA_COMPRESSION_TYPE", "none"),
          List.of("-Dhttp.proxyHost=127.0.0.1", "-Dhttp.proxyPort=" + port, "-Dhttp.nonProxyHosts=",
              "-DsocksProxyHost=127.0.0.1", "-DsocksProxyPort=" + port, "-DsocksNonProxyHosts=")));
      proxy.setSoTimeout(1);
      assertThrows(SocketTimeoutException.class, proxy::accept);
    }
  }

  /** A terminal sends these signals to both processes. */
  @Test
  void servesShutdownHooksAfterTheSignalsOfATerminal() throws IOException, InterruptedException {
    Process jvm = launch(Map.of(), List.of("-Dhook=true"));
    long pid = awaitBrokerPid(jvm);
    for (String signal : List.of("QUIT", "INT", "HUP")) {
      assertEquals(0, new ProcessBuilder("sh", "-c", "kill -" + signal + " " + pid).start().waitFor());
    }

    // The JVM may have inherited an ignored SIGINT, and SIGTERM runs the same hooks.
    jvm.toHandle().destroy();
    assertEquals(List.of("the hook read 1"), jvm.inputReader().lines().limit(1).toList());
    jvm.waitFor();
    awaitEnd(pid);
  }

  @Test
  void leavesNoProcessAfterTheJvmIsKilled() throws IOException, InterruptedException {
    Process jvm = launch(Map.of(), List.of(), "3");
    long pid = awaitBrokerPid(jvm);
    List<Long> pids = jvm.descendants().map(ProcessHandle::pid).toList();
    assertTrue(pids.contains(pid));
    // Unlike Process.destroyForcibly, this sends SIGKILL without closing the JVM's standard input.
    jvm.toHandle().destroyForcibly();
    assertEquals(128 + 9, jvm.waitFor());
    for (long descendant : pids) {
      awaitEnd(descendant);
    }
  }
}
