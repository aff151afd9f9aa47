package dev.ottla;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The operating system and the processor, under the names that Node.js's downloads use. */
record Platform(String os, String arch, boolean isMusl) {
  private static final Set<String> PACKAGED =
      Set.of("linux-x64", "linux-arm64", "darwin-x64", "darwin-arm64", "win-x64");

  static Platform current() {
    return of(System.getProperty("os.name"), System.getProperty("os.arch"), Path.of("/proc/self/maps"));
  }

  static Platform of(String osName, String osArch, Path memoryMap) {
    String name = osName.toLowerCase(Locale.ROOT);
    String os = name.startsWith("windows") ? "win" : name.startsWith("mac") ? "darwin" : name;
    String arch = switch (osArch) {
      case "amd64", "x86_64" -> "x64";
      case "aarch64" -> "arm64";
      default -> osArch;
    };
    return new Platform(os, arch, "linux".equals(os) && mapsMusl(memoryMap));
  }

  /** A glibc system can have musl installed too, so this checks which loader the JVM itself uses. */
  private static boolean mapsMusl(Path memoryMap) {
    try {
      return Files.readString(memoryMap, ISO_8859_1).contains("/ld-musl-");
    } catch (IOException e) {
      return false;
    }
  }

  String name() {
    return os + "-" + arch;
  }

  boolean hasNodeArtifact() {
    return !isMusl && PACKAGED.contains(name());
  }

  String nodeFileName() {
    return "win".equals(os) ? "node.exe" : "node";
  }

  /** Returns OTTLA_CACHE_DIR, or Ottla's folder in the user's cache folder. A user without a home gets a temporary one. */
  Path cacheFolder(Map<String, String> environment) {
    String chosen = environment.getOrDefault("OTTLA_CACHE_DIR", "");
    if (!chosen.isEmpty()) {
      return Path.of(chosen).toAbsolutePath();
    }
    String base = environment.getOrDefault("win".equals(os) ? "LOCALAPPDATA" : "XDG_CACHE_HOME", "");
    if (Path.of(base).isAbsolute()) {
      return Path.of(base, "ottla");
    }
    // The JVM reports "?" as the home of a user ID without an account, which is common in containers.
    Path home = Path.of(System.getProperty("user.home"));
    if (!home.isAbsolute()) {
      home = Path.of(environment.getOrDefault("HOME", ""));
    }
    if (!home.isAbsolute()) {
      return PrivateFolders.temporaryOfUser();
    }
    return home.resolve("darwin".equals(os) ? "Library/Caches/ottla" : ".cache/ottla");
  }
}
