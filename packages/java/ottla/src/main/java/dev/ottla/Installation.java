package dev.ottla;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The files that a broker runs from.
 *
 * @param advice what to do if this Node.js cannot run the broker
 */
record Installation(Path node, Path main, Path cache, String advice) {
  static Installation find() {
    return find(Platform.current(), System.getenv(), Installation.class.getClassLoader());
  }

  /** Unpacks into the cache folder, or into a temporary one if that is not writable or not private. */
  static Installation find(Platform platform, Map<String, String> environment, ClassLoader loader) {
    PackedFolder broker = PackedFolder.find(loader, "ottla");
    if (broker == null) {
      throw new OttlaException(OttlaException.START_FAILED,
          "The dev.ottla:ottla jar on the class path holds no broker. Build it with \"npm run package\".");
    }
    Path preferred = platform.cacheFolder(environment);
    boolean isChosen = !environment.getOrDefault("OTTLA_CACHE_DIR", "").isEmpty();
    for (Path cache : List.of(preferred, PrivateFolders.temporaryOfUser())) {
      IOException problem;
      try {
        return unpack(broker, PrivateFolders.open(cache), platform, environment, loader);
      } catch (IOException e) {
        problem = e;
      } catch (OttlaException e) {
        if (!(e.getCause() instanceof IOException cause)) {
          throw e;
        }
        problem = cause;
      }
      if (problem instanceof PrivateFolders.SharedException) {
        System.getLogger("dev.ottla").log(System.Logger.Level.WARNING, "Ottla runs no code from " + cache + ", because "
            + problem.getMessage() + ". It uses a temporary folder. Set OTTLA_CACHE_DIR to a private folder.");
      } else if (isChosen && cache.equals(preferred)) {
        throw broker.cannotUnpack(cache, problem);
      }
    }
    try {
      return unpack(broker, PrivateFolders.temporaryOfJvm(), platform, environment, loader);
    } catch (IOException e) {
      throw broker.cannotUnpack(preferred, e);
    }
  }

  /** Takes Node.js from OTTLA_NODE, the class path or PATH, in that order. */
  private static Installation unpack(
      PackedFolder broker, Path cache, Platform platform, Map<String, String> environment, ClassLoader loader) {
    Path main = broker.unpack(cache).resolve("dist/bundle/main.cjs");

    String chosen = environment.getOrDefault("OTTLA_NODE", "");
    if (!chosen.isEmpty()) {
      String advice = "Set OTTLA_NODE to the executable of Node.js 26, or unset it.";
      if (!isProgram(Path.of(chosen))) {
        throw new OttlaException(OttlaException.START_FAILED,
            "OTTLA_NODE is \"" + chosen + "\", which is not an executable file. " + advice);
      }
      return new Installation(Path.of(chosen).toAbsolutePath(), main, cache, advice);
    }

    PackedFolder packed = platform.hasNodeArtifact() ? PackedFolder.find(loader, "node-" + platform.name()) : null;
    if (packed != null) {
      return new Installation(packed.unpack(cache).resolve(platform.nodeFileName()), main, cache,
          "If " + cache + " is mounted with noexec, set OTTLA_CACHE_DIR to another folder. On Linux, this Node.js "
              + "needs glibc 2.28 and libstdc++. To use your own, set OTTLA_NODE to its executable.");
    }

    String advice = howToGetNode(platform, loader);
    Path onPath = searchPath(platform, environment);
    if (onPath == null) {
      throw new OttlaException(OttlaException.START_FAILED,
          "Ottla found no Node.js in OTTLA_NODE, on the class path or on PATH. " + advice);
    }
    return new Installation(onPath, main, cache, "This Node.js was found on PATH. " + advice);
  }

  private static String howToGetNode(Platform platform, ClassLoader loader) {
    if (platform.isMusl()) {
      return "This system uses musl, and Ottla's Node.js artifacts need glibc. Install Node.js (on Alpine: apk add "
          + "nodejs), or set OTTLA_NODE to its executable.";
    }
    if (!platform.hasNodeArtifact()) {
      return "Ottla has no Node.js artifact for " + platform.name()
          + ". Install Node.js 26, or set OTTLA_NODE to its executable.";
    }
    return "Maven and Gradle add Ottla's own Node.js unless you exclude it. To add it yourself in Gradle, use:\n"
        + "    testRuntimeOnly(\"dev.ottla:ottla-node-" + platform.name() + ":"
        + PackedFolder.readResource(loader, "node-version-" + platform.name()) + "\")";
  }

  private static Path searchPath(Platform platform, Map<String, String> environment) {
    // Windows usually spells the variable "Path".
    String folders = environment.getOrDefault("PATH", environment.getOrDefault("Path", ""));
    for (String folder : folders.split(File.pathSeparator)) {
      try {
        Path candidate = Path.of(folder, platform.nodeFileName());
        if (candidate.isAbsolute() && isProgram(candidate)) {
          return candidate;
        }
      } catch (InvalidPathException ignored) {
        // A malformed entry must not hide the later ones.
      }
    }
    return null;
  }

  private static boolean isProgram(Path file) {
    return Files.isRegularFile(file) && Files.isExecutable(file);
  }
}
