package org.brokerbench;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.net.URL;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** A cache directory, in which the runtime is the subdirectory {@code name}. It appears there complete or not at all. */
record RuntimeCache(Path directory, String name, String nodeFile) {
  private static final boolean IS_POSIX = FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
  private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");
  private static final String FILE_LIST = "files.txt";

  Path unpackOnce(URL archive) throws IOException {
    createPrivateDirectory(directory);
    if (IS_POSIX) requireTrustedDirectory();
    Path root = directory.resolve(name);
    if (isComplete(root)) return root;
    // A JVM may lock a file only once. An interned string is a monitor that all its class loaders share.
    synchronized (("org.brokerbench " + name).intern()) {
      Path lockFile = directory.resolve(name + ".lock");
      try (FileChannel channel = FileChannel.open(lockFile, CREATE, WRITE)) {
        channel.lock();
        makeExecutable(lockFile);
        if (!isComplete(root)) unpack(archive, root);
      }
    }
    return root;
  }

  private void unpack(URL archive, Path root) throws IOException {
    // The lock makes a fixed name safe, so the next process removes what a killed one left behind.
    Path staging = directory.resolve(name + ".partial");
    deleteTree(staging);
    createPrivateDirectory(staging);
    try (var zip = new ZipInputStream(new BufferedInputStream(archive.openStream()))) {
      List<String> names = new ArrayList<>();
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = staging.resolve(entry.getName()).normalize();
        if (!file.startsWith(staging.normalize())) throw new IOException("the archive has an invalid entry: " + entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
        names.add(entry.getName());
      }
      makeExecutable(staging.resolve(nodeFile));
      Files.write(staging.resolve(FILE_LIST), names);
      deleteTree(root);
      Files.move(staging, root, ATOMIC_MOVE);
    } finally {
      deleteTree(staging);
    }
  }

  /** Checks every file, because cache cleaners delete those that have not been used for a while. */
  private boolean isComplete(Path root) throws IOException {
    if (!Files.isExecutable(root.resolve(nodeFile)) || !Files.exists(root.resolve(FILE_LIST))) return false;
    return Files.readAllLines(root.resolve(FILE_LIST)).stream().allMatch(file -> Files.exists(root.resolve(file)));
  }

  /** We execute what is in the directory, so no other user may be able to put anything there. */
  private void requireTrustedDirectory() throws IOException {
    PosixFileAttributes attributes = Files.readAttributes(directory, PosixFileAttributes.class);
    Set<PosixFilePermission> permissions = attributes.permissions();
    if (permissions.contains(PosixFilePermission.GROUP_WRITE) || permissions.contains(PosixFilePermission.OTHERS_WRITE)) {
      throw new IOException("other users can write to it");
    }
    // Java has no API for the current user's id, and user.name is unknown in many containers.
    Path ownFile = Files.createTempFile("brokerbench-owner-", null);
    try {
      var user = Files.getOwner(ownFile);
      if (!attributes.owner().equals(user) || !Files.getOwner(directory, NOFOLLOW_LINKS).equals(user)) {
        throw new IOException("it belongs to another user");
      }
    } finally {
      Files.delete(ownFile);
    }
  }

  private static void createPrivateDirectory(Path path) throws IOException {
    if (Files.isDirectory(path)) return;
    if (IS_POSIX) Files.createDirectories(path, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
    else Files.createDirectories(path);
  }

  private static void makeExecutable(Path file) throws IOException {
    if (!IS_POSIX) return;
    Files.setPosixFilePermissions(file, OWNER_ONLY);
    if (!Files.isExecutable(file)) throw new IOException("its file system does not allow executables (noexec)");
  }

  private static void deleteTree(Path root) throws IOException {
    if (!Files.exists(root, NOFOLLOW_LINKS)) return;
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) Files.delete(path);
    }
  }
}
