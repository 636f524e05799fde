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
import org.jspecify.annotations.Nullable;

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
    return size(file, _ -> true);
  }

  /// Returns the total size of the selected blocks in a file.
  ///
  /// @throws dev.pinfold.base.ProblemException `invalid_car`
  public static long size(byte[] file, Predicate<Cid> selected) {
    return scan(file, selected, null);
  }

  /// Returns the size of the selected blocks, and copies them if there is a consumer.
  private static long scan(
      byte[] file, Predicate<Cid> selected, @Nullable BiConsumer<Cid, byte[]> blocks) {
    try {
      long total = 0;
      CarReader reader = CarReader.open(new ByteArrayInputStream(file));
      for (CarReader.Section section = reader.next(); section != null; section = reader.next()) {
        int length = (int) Math.min(section.bytes(), file.length);
        boolean counted = selected.test(section.cid());
        if (counted && blocks != null) {
          blocks.accept(section.cid(), reader.data(length));
        } else {
          reader.skip(length);
        }
        total += counted ? length : 0;
      }
      return total;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
