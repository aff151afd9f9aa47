package dev.ottla;

import static dev.ottla.Failures.assertContains;
import static dev.ottla.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The search for Node.js, and what a user reads when it fails. Shell scripts stand in for a broken Node.js. */
@Timeout(300)
class InstallationTest {
  private static final String FAILED = "OTTLA_START_FAILED";
  private static final ClassLoader WITH_NODE = InstallationTest.class.getClassLoader();
  private static final ClassLoader WITHOUT_NODE = new ClassLoader(WITH_NODE) {
    @Override
    public InputStream getResourceAsStream(String name) {
      return name.contains("/node-" + Platform.current().name()) ? null : super.getResourceAsStream(name);
    }
  };

  @TempDir
  private Path folder;

  private static Installation find(Platform platform, ClassLoader loader, Map<String, String> variables) {
    Map<String, String> environment = new HashMap<>(variables);
    environment.putIfAbsent("OTTLA_CACHE_DIR", Platform.current().cacheFolder(System.getenv()).toString());
    return Installation.find(platform, environment, loader);
  }

  private Path script(String name, String body) throws IOException {
    Path file = Files.writeString(folder.resolve(name), "#!/bin/sh\n" + body + "\n");
    assertTrue(file.toFile().setExecutable(true));
    return file;
  }

  private Installation withScript(String body) throws IOException {
    return find(Platform.current(), WITH_NODE, Map.of("OTTLA_NODE", script("own", body).toString()));
  }

  @Test
  void prefersTheVariableThenTheClassPathThenThePath() throws IOException {
    Path own = script("own", "");
    Path onPath = script("node", "");
    Map<String, String> path = Map.of("PATH", folder.resolve("missing") + "::" + folder);
    Platform platform = Platform.current();
    assertEquals(own, find(platform, WITH_NODE, Map.of("PATH", folder.toString(), "OTTLA_NODE", own.toString())).node());
    Installation packed = find(platform, WITH_NODE, path);
    assertTrue(packed.node().startsWith(packed.cache()));
    assertEquals(onPath, find(platform, WITHOUT_NODE, path).node());
  }

  @Test
  void printsTheGradleLine() {
    String line = "testRuntimeOnly(\"dev.ottla:ottla-node-" + Platform.current().name() + ":";
    assertFails(FAILED, line, () -> find(Platform.current(), WITHOUT_NODE, Map.of()));
    assertFails(FAILED, "no Node.js artifact for linux-s390x",
        () -> find(Platform.of("Linux", "s390x", folder.resolve("none")), WITH_NODE, Map.of()));
    assertFails(FAILED, "OTTLA_NODE is \"" + folder,
        () -> find(Platform.current(), WITH_NODE, Map.of("OTTLA_NODE", folder.toString())));
  }

  @Test
  void skipsTheGlibcBinaryOnMusl() throws IOException {
    Path maps = Files.writeString(folder.resolve("maps"), "7f00-7f14 r--p 00000000 00:2f 12 /lib/ld-musl-x86_64.so.1\n");
    Platform alpine = Platform.of("Linux", System.getProperty("os.arch"), maps);
    assertFails(FAILED, "apk add nodejs", () -> find(alpine, WITH_NODE, Map.of()));
    assertEquals(script("node", ""), find(alpine, WITH_NODE, Map.of("PATH", folder.toString())).node());
  }

  @Test
  void namesEachPlatformAndItsCacheFolder() {
    Path home = Path.of(System.getProperty("user.home"));
    Platform mac = Platform.of("Mac OS X", "aarch64", folder);
    Platform windows = Platform.of("Windows 11", "amd64", folder);
    Platform linux = Platform.of("Linux", "amd64", folder);
    assertEquals("darwin-arm64 win-x64 linux-x64", mac.name() + " " + windows.name() + " " + linux.name());
    assertEquals(home.resolve("Library/Caches/ottla"), mac.cacheFolder(Map.of()));
    assertEquals(folder.resolve("ottla"), windows.cacheFolder(Map.of("LOCALAPPDATA", folder.toString())));
    assertEquals(folder.resolve("ottla"), linux.cacheFolder(Map.of("XDG_CACHE_HOME", folder.toString())));
    assertEquals(home.resolve(".cache/ottla"), linux.cacheFolder(Map.of("OTTLA_CACHE_DIR", "")));
  }

  @Test
  void explainsACacheFolderThatCannotBeWritten() throws IOException {
    Path cache = Files.createFile(folder.resolve("file")).resolve("cache");
    assertFails(FAILED, "set OTTLA_CACHE_DIR to a writable folder",
        () -> find(Platform.current(), WITH_NODE, Map.of("OTTLA_CACHE_DIR", cache.toString())));
  }

  /** Returns the folder that the broker runs from if the user's cache folder is {@code base}. */
  private Path cacheFor(Path base) throws IOException {
    String temporary = System.setProperty("java.io.tmpdir", folder.toString());
    try {
      return Installation.find(Platform.current(),
          Map.of("XDG_CACHE_HOME", base.toString(), "OTTLA_NODE", script("own", "").toString()), WITH_NODE).cache();
    } finally {
      System.setProperty("java.io.tmpdir", temporary);
    }
  }

  @Test
  void usesATemporaryFolderWithoutAWritableHome() throws IOException {
    assertEquals(folder.toRealPath(), cacheFor(Files.createFile(folder.resolve("home"))).getParent());
  }

  @Test
  void runsNoCodeThatOthersCanChange() throws IOException {
    Path base = folder.toRealPath().resolve("home");
    Path cache = base.resolve("ottla");
    Path main = PackedFolder.find(WITH_NODE, "ottla").unpack(cache).resolve("dist/bundle/main.cjs");
    for (Path shared : new Path[] {base, cache, main.getParent(), main}) {
      assertEquals(cache, cacheFor(base));
      Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rwxrwxrwx"));
      assertEquals(folder.toRealPath(), cacheFor(base).getParent());
      Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
  }

  @Test
  void showsTheLastLogLinesOfAProcessThatExits() throws IOException {
    Installation crashing = withScript("seq -f 'line %g' 20000 >&2; exit 3");
    String message = assertFails(FAILED, "exited with status 3", () -> Ottla.builder().start(crashing)).getMessage();
    assertContains(message, "line 19999\n  line 20000");
    assertFalse(message.contains("line 100\n"));
  }

  @Test
  void killsAProcessThatDoesNotStartInTime() throws IOException {
    Installation hanging = withScript("exec sleep 600");
    assertFails("OTTLA_TIMEOUT", "startTimeout", () -> Ottla.builder().startTimeout(Duration.ofMillis(300)).start(hanging));
    assertFalse(ProcessHandle.current().children().anyMatch(child -> child.info().commandLine().orElse("")
        .matches(".*(sleep 600|/own ).*")));
  }

  @Test
  void refusesAnotherProtocol() throws IOException {
    Installation newer = withScript("echo hello; echo '{\"event\":\"ready\",\"protocol\":2}'; exec sleep 600");
    assertFails(FAILED, "protocol 2", () -> Ottla.builder().start(newer));
  }
}
