package dev.pinfold.http.uploads;

import dev.pinfold.base.Disk;
import dev.pinfold.pins.Registry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The directory with one server's [PartFile]s. The name of a file is the ID of its upload, a dot
/// and random digits. Thread-safe.
public final class PartDirectory {

  private static final Pattern NAME = Pattern.compile("(" + UploadSecrets.ID + ")\\.[0-9a-f]{32}");

  /// A file is written before its record, so it cannot be an orphan until it has this age.
  static final Duration ORPHAN_AGE = Duration.ofMinutes(2);

  /// Receives a file in chunks.
  public interface Receiver {
    void accept(byte[] bytes, int count);
  }

  private final Path directory;

  /// @param data the server's data directory
  public PartDirectory(Path data) {
    this.directory = data.toAbsolutePath().resolve("upload-parts");
  }

  static String newName(String id) {
    return id + "." + UploadSecrets.random();
  }

  Path path(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException("invalid name of an upload's file: " + name);
    }
    return directory.resolve(name);
  }

  boolean has(String name) {
    return Files.exists(path(name));
  }

  /// Durably creates an empty file.
  void create(String name) {
    try {
      Disk.makeDirectory(directory);
      Files.createFile(path(name));
      Disk.sync(directory);
    } catch (IOException e) {
      throw Disk.failure(e, "create the file of an upload");
    }
  }

  void delete(String name) {
    try {
      Files.deleteIfExists(path(name));
    } catch (IOException e) {
      throw Disk.failure(e, "delete the file of an upload");
    }
  }

  /// Reads the intact bytes of a file for another member, and returns false if it does not exist.
  public boolean send(String name, Receiver receiver) {
    if (!has(name)) {
      return false;
    }
    try (InputStream in = PartFile.read(path(name), PartFile.validLength(path(name)))) {
      byte[] buffer = new byte[PartFile.BUFFER_BYTES];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        receiver.accept(buffer, count);
      }
      return true;
    } catch (IOException e) {
      throw Disk.failure(e, "read the file of an upload");
    }
  }

  /// Returns the files that have not been written recently, and may therefore be orphans.
  public List<String> idleFiles(Instant now) {
    String[] names = directory.toFile().list();
    long before = now.minus(ORPHAN_AGE).toEpochMilli();
    return Stream.of(names == null ? new String[0] : names)
        .filter(name -> NAME.matcher(name).matches())
        .filter(name -> path(name).toFile().lastModified() < before)
        .toList();
  }

  /// Deletes those of the files that no unfinished upload refers to, and returns their number.
  ///
  /// @param registry must contain every change made before the files were listed
  public int deleteOrphans(List<String> names, Registry registry) {
    int deleted = 0;
    for (String name : names) {
      UploadRecord record = UploadRecord.find(registry, name.substring(0, name.indexOf('.')));
      if (record == null || !record.isOpen() || !record.part().equals(name)) {
        delete(name);
        deleted++;
      }
    }
    return deleted;
  }
}
