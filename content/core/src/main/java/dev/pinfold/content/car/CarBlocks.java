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
    scan(
        file,
        (cid, data) -> {
          if (selected.test(cid)) {
            blocks.put(cid, data);
          }
        });
    return blocks;
  }

  /// Returns the total size of the blocks in a file.
  ///
  /// @throws dev.pinfold.base.ProblemException `invalid_car`
  public static long size(byte[] file) {
    long[] total = {0};
    scan(file, (_, data) -> total[0] += data.length);
    return total[0];
  }

  private static void scan(byte[] file, BiConsumer<Cid, byte[]> blocks) {
    try {
      CarReader reader = CarReader.open(new ByteArrayInputStream(file));
      for (CarReader.Section section = reader.next(); section != null; section = reader.next()) {
        blocks.accept(section.cid(), reader.data((int) Math.min(section.bytes(), file.length)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
