package dev.ottla;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.stream.Stream;

/** Creates and checks the folders that code is run from, which only this user and root may be able to change. */
final class PrivateFolders {
  private static final boolean IS_UNIX = FileSystems.getDefault().supportedFileAttributeViews().contains("unix");
  private static final int STICKY = 0b1_000_000_000;
  private static final int GROUP_WRITE = 0b010_000;
  private static final int OTHERS_WRITE = 0b010;
  private static final int USER_ID = IS_UNIX ? userId() : 0;

  private static Path ofThisJvm;

  /** Another user can change a file or a folder. */
  static final class SharedException extends IOException {
    private static final long serialVersionUID = 1L;

    SharedException(Path path) {
      super("other users can change " + path);
    }
  }

  private PrivateFolders() {}

  /** Creates the folder if it is missing, and returns its real path, because others might redirect a link. */
  static Path open(Path folder) throws IOException {
    create(folder);
    Path real = folder.toRealPath();
    for (Path path = real; path != null; path = path.getParent()) {
      check(path, !path.equals(real));
    }
    return real;
  }

  /** Returns the path of this user's temporary folder, which later JVMs use again. */
  static Path temporaryOfUser() {
    return Path.of(System.getProperty("java.io.tmpdir"), "ottla-cache-" + Integer.toUnsignedString(USER_ID));
  }

  /** Returns a folder whose name nobody could take in advance. It is deleted when the JVM exits. */
  static synchronized Path temporaryOfJvm() throws IOException {
    if (ofThisJvm == null) {
      Path folder = Files.createTempDirectory("ottla-cache-").toRealPath();
      Runtime.getRuntime().addShutdownHook(new Thread(() -> {
        try {
          PackedFolder.deleteTree(folder);
        } catch (IOException | UncheckedIOException ignored) {
          // Windows does not delete a running program.
        }
      }));
      ofThisJvm = folder;
    }
    return ofThisJvm;
  }

  /** Creates a folder and its parents, which others cannot write to even if the umask is 0. */
  static void create(Path folder) throws IOException {
    if (!IS_UNIX) {
      Files.createDirectories(folder);
    } else if (!Files.isDirectory(folder)) {
      Files.createDirectories(folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
    }
  }

  static void createFile(Path file) throws IOException {
    create(file.getParent());
    if (IS_UNIX) {
      Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r--r--")));
    } else {
      Files.createFile(file);
    }
  }

  static void checkTree(Path root) throws IOException {
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : paths.toList()) {
        check(path, false);
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private static void check(Path path, boolean isAncestor) throws IOException {
    if (!IS_UNIX) {
      return;
    }
    Map<String, Object> attributes = Files.readAttributes(path, "unix:uid,gid,mode", LinkOption.NOFOLLOW_LINKS);
    int owner = (int) attributes.get("uid");
    int mode = (int) attributes.get("mode");
    // Many systems give each user a group with the same ID, and a umask that lets it write.
    boolean isOwnGroup = USER_ID != 0 && (int) attributes.get("gid") == USER_ID;
    boolean isWritable = (mode & (isOwnGroup ? OTHERS_WRITE : OTHERS_WRITE | GROUP_WRITE)) != 0;
    // In a sticky folder, such as /tmp, nobody can replace another user's entries.
    if (owner != USER_ID && owner != 0 || isWritable && !(isAncestor && (mode & STICKY) != 0)) {
      throw new SharedException(path);
    }
  }

  /** The JDK reports neither a name nor an ID for a user without an account, but a new file has the ID. */
  private static int userId() {
    try {
      Path probe = Files.createTempFile("ottla-", null);
      try {
        return (int) Files.getAttribute(probe, "unix:uid");
      } finally {
        Files.delete(probe);
      }
    } catch (IOException noTemporaryFolder) {
      try {
        return (int) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
      } catch (IOException e) {
        // Only root's folders are trusted then.
        return 0;
      }
    }
  }
}
