package dev.pinfold.content.car;

import dev.pinfold.model.Cid;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// Converts between blocks and CAR files that are in memory.
public final class CarBlocks {
  private CarBlocks() {}

  /// Returns a file whose root is its only block.
  public static byte[] single(Cid root, byte[] data) {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    file.writeBytes(CarFormat.header(List.of(root)));
    file.writeBytes(CarFormat.sectionStart(root, data.length));
    file.writeBytes(data);
    return file.toByteArray();
  }

  /// Returns copies of the selected blocks of a file, without verifying their hashes.
  ///
  /// @throws dev.pinfold.base.ProblemException `invalid_car`
  public static Map<Cid, byte[]> select(byte[] file, Predicate<Cid> selected) {
    Map<Cid, byte[]> blocks = new LinkedHashMap<>();
    scan(file, selected, blocks::put);
    return blocks;
  }

  /// Returns the total size of the blocks in a file.
  ///
  /// @throws dev.pinfold.base.ProblemException `invalid_car`
  public static long size(byte[] file) {
    return scan(file, _ -> false, (_, _) -> {});
  }

  /// Copies only the selected blocks, and returns the size of all.
  private static long scan(byte[] file, Predicate<Cid> selected, BiConsumer<Cid, byte[]> blocks) {
    try {
      long total = 0;
      CarReader reader = CarReader.open(new ByteArrayInputStream(file));
      for (CarReader.Section section = reader.next(); section != null; section = reader.next()) {
        int length = (int) Math.min(section.bytes(), file.length);
        if (selected.test(section.cid())) {
          blocks.accept(section.cid(), reader.data(length));
        } else {
          reader.skip(length);
        }
        total += length;
      }
      return total;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
