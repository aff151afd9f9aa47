package dev.ottla;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;

/**
 * A folder on the class path, which is unpacked into the cache under the hash of its content.
 *
 * <p>The resource {@code NAME.index} has that hash on its first line, and then a line {@code CRC32 SIZE MODE PATH} for
 * each file below {@code NAME/}. Files are written under a temporary name and then renamed, so that several processes
 * can share the cache without a lock.
 */
final class PackedFolder {
  /** Every unpacked file gets this time. A file that still has it and its size is not read again. */
  private static final FileTime UNPACKED_TIME = FileTime.from(Instant.ofEpochSecond(1_700_000_000L));
  private static final String TEMPORARY_PREFIX = ".unpacking-";
  private static final Duration ABANDONED_AGE = Duration.ofDays(1);

  private record Entry(long crc, long size, boolean isExecutable, String path) {}

  private final ClassLoader loader;
  private final String name;
  private final String hash;
  private final List<Entry> entries = new ArrayList<>();

  private PackedFolder(ClassLoader loader, String name, String index) {
    this.loader = loader;
    this.name = name;
    String[] lines = index.split("\n");
    this.hash = lines[0];
    for (int i = 1; i < lines.length; i++) {
      String[] parts = lines[i].split(" ", 4);
      entries.add(new Entry(Long.parseLong(parts[0]), Long.parseLong(parts[1]), "x".equals(parts[2]), parts[3]));
    }
  }

  /** Returns null if the class path does not have the folder. */
  static PackedFolder find(ClassLoader loader, String name) {
    String index = readResource(loader, name + ".index");
    return index == null ? null : new PackedFolder(loader, name, index);
  }

  /** Returns the text of a resource below dev/ottla/packed, or null if there is none. */
  static String readResource(ClassLoader loader, String name) {
    try (InputStream in = open(loader, name)) {
      return in == null ? null : new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new OttlaException(OttlaException.START_FAILED, "Cannot read " + name + " from Ottla's jars: " + e, e);
    }
  }

  private static InputStream open(ClassLoader loader, String name) {
    return loader.getResourceAsStream("dev/ottla/packed/" + name);
  }

  /** Returns the folder in the cache, after it has unpacked whatever is missing or damaged there. */
  Path unpack(Path cache) {
    Path target = cache.resolve(name + "-" + hash);
    // The lock only keeps the threads of one JVM from doing the same work.
    synchronized (PackedFolder.class) {
      try {
        if (!Files.isDirectory(target)) {
          unpackAll(cache, target);
        }
        PrivateFolders.checkTree(target);
        for (Entry entry : entries) {
          if (!isIntact(entry, target.resolve(entry.path()))) {
            repair(entry, cache, target.resolve(entry.path()));
          }
        }
        return target;
      } catch (IOException e) {
        throw cannotUnpack(cache, e);
      }
    }
  }

  OttlaException cannotUnpack(Path cache, IOException e) {
    return new OttlaException(OttlaException.START_FAILED, "Cannot unpack " + name + " into " + cache + " (" + e
        + "). Delete that folder if it is damaged, or set OTTLA_CACHE_DIR to a writable folder with 200 MB free.", e);
  }

  private void unpackAll(Path cache, Path target) throws IOException {
    PrivateFolders.create(cache);
    deleteAbandoned(cache);
    Path temporary = cache.resolve(TEMPORARY_PREFIX + UUID.randomUUID());
    try {
      for (Entry entry : entries) {
        write(entry, temporary.resolve(entry.path()));
      }
      Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      // The rename fails if another process was faster.
      if (!Files.isDirectory(target)) {
        throw e;
      }
    } finally {
      deleteTree(temporary);
    }
  }

  /** Replaces a single file, because brokers of other processes may be running from the folder. */
  private void repair(Entry entry, Path cache, Path file) throws IOException {
    Path temporary = cache.resolve(TEMPORARY_PREFIX + UUID.randomUUID());
    try {
      write(entry, temporary);
      PrivateFolders.create(file.getParent());
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      // Windows does not replace a file that another process has just repaired and started.
      if (!isIntact(entry, file)) {
        throw e;
      }
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  private void write(Entry entry, Path file) throws IOException {
    PrivateFolders.createFile(file);
    try (InputStream in = open(loader, name + "/" + entry.path()); OutputStream out = Files.newOutputStream(file)) {
      if (in == null || copy(in, out) != entry.crc()) {
        throw new OttlaException(OttlaException.START_FAILED, "The class path has no intact copy of " + name + "/"
            + entry.path() + ". Fetch Ottla's jars again, and keep all their files if you repackage them.");
      }
    }
    if (entry.isExecutable() && !file.toFile().setExecutable(true, false)) {
      throw new IOException("cannot make " + file + " executable");
    }
    Files.setLastModifiedTime(file, UNPACKED_TIME);
  }

  private static boolean isIntact(Entry entry, Path file) {
    try {
      BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
      if (attributes.size() != entry.size() || entry.isExecutable() && !Files.isExecutable(file)) {
        return false;
      }
      if (attributes.lastModifiedTime().equals(UNPACKED_TIME)) {
        return true;
      }
      try (InputStream in = Files.newInputStream(file)) {
        return copy(in, OutputStream.nullOutputStream()) == entry.crc();
      }
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns the CRC-32 of the copied bytes. */
  private static long copy(InputStream in, OutputStream out) throws IOException {
    CheckedInputStream checked = new CheckedInputStream(in, new CRC32());
    checked.transferTo(out);
    return checked.getChecksum().getValue();
  }

  /** Removes what killed processes have left behind. */
  private static void deleteAbandoned(Path cache) {
    Instant limit = Instant.now().minus(ABANDONED_AGE);
    try (DirectoryStream<Path> paths = Files.newDirectoryStream(cache, TEMPORARY_PREFIX + "*")) {
      for (Path path : paths) {
        if (Files.isDirectory(path) && Files.getLastModifiedTime(path).toInstant().isBefore(limit)) {
          deleteTree(path);
        }
      }
    } catch (IOException | UncheckedIOException ignored) {
      // Another process is removing the same folder.
    }
  }

  static void deleteTree(Path root) throws IOException {
    if (Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
      try (Stream<Path> paths = Files.walk(root)) {
        for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
          Files.deleteIfExists(path);
        }
      }
    }
  }
}
