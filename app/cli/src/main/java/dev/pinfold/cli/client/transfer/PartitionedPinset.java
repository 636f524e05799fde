package dev.pinfold.cli.client.transfer;

import dev.pinfold.base.Disk;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A pinset on disk, hash-partitioned by CID into parts that fit in memory. Two pinsets can be
/// compared one part at a time.
///
/// @param directory contains one file per non-empty part, with a CID and its pin on each line
record PartitionedPinset(Path directory) {

  static final int COUNT = 256;

  private static int partOf(String cid) {
    return Math.floorMod(cid.hashCode(), COUNT);
  }

  private Path file(int part) {
    return directory.resolve(String.format("%02x", part));
  }

  /// The pins of a part, by CID.
  Map<String, String> read(int part) throws IOException {
    Map<String, String> pins = new LinkedHashMap<>();
    if (Files.exists(file(part))) {
      try (Stream<String> lines = Files.lines(file(part))) {
        lines.forEach(
            line -> {
              int space = line.indexOf(' ');
              pins.put(line.substring(0, space), line.substring(space + 1));
            });
      } catch (UncheckedIOException e) {
        throw e.getCause();
      }
    }
    return pins;
  }

  /// Resets the given CIDs to their state in another pinset, removing those that it lacks.
  void revert(Iterable<String> cids, PartitionedPinset to) throws IOException {
    Map<Integer, List<String>> byPart = new LinkedHashMap<>();
    cids.forEach(cid -> byPart.computeIfAbsent(partOf(cid), _ -> new ArrayList<>()).add(cid));
    for (Map.Entry<Integer, List<String>> part : byPart.entrySet()) {
      Map<String, String> pins = read(part.getKey());
      Map<String, String> others = to.read(part.getKey());
      for (String cid : part.getValue()) {
        String other = others.get(cid);
        if (other == null) {
          pins.remove(cid);
        } else {
          pins.put(cid, other);
        }
      }
      try (BufferedWriter out = Files.newBufferedWriter(file(part.getKey()))) {
        for (Map.Entry<String, String> pin : pins.entrySet()) {
          out.write(pin.getKey() + " " + pin.getValue() + "\n");
        }
      }
    }
  }

  /// Deletes the pinset's files.
  void delete() throws IOException {
    if (Files.exists(directory)) {
      for (int part = 0; part < COUNT; part++) {
        Files.deleteIfExists(file(part));
      }
      Files.delete(directory);
    }
  }

  /// A pinset that is being written.
  static final class Writer implements AutoCloseable {

    private final PartitionedPinset parts;
    private final BufferedWriter[] files = new BufferedWriter[COUNT];
    private long count;

    /// Starts an empty pinset, replacing any existing one.
    Writer(PartitionedPinset parts) throws IOException {
      this.parts = parts;
      parts.delete();
      Disk.makeDirectories(parts.directory());
    }

    void add(String cid, String pin) {
      int part = partOf(cid);
      try {
        BufferedWriter file = files[part];
        if (file == null) {
          file = Files.newBufferedWriter(parts.file(part));
          files[part] = file;
        }
        file.write(cid);
        file.write(' ');
        file.write(pin);
        file.write('\n');
        count++;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    long count() {
      return count;
    }

    @Override
    public void close() throws IOException {
      for (BufferedWriter file : files) {
        if (file != null) {
          file.close();
        }
      }
    }
  }
}
