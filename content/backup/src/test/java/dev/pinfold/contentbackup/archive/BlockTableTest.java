package dev.pinfold.contentbackup.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BlockTableTest {

  private static Cid cid(int number) {
    return Cid.v1(
        Cid.RAW, Multihash.of(Multihash.SHA2_256, ByteBuffer.allocate(32).putInt(number).array()));
  }

  @Test
  void expect_moreBlocksThanTheHeapTableHolds_keepsTheirStates(@TempDir Path directory)
      throws IOException {
    Path scratch = directory.resolve("scratch");
    int blocks = 70_000;
    try (BlockTable table = new BlockTable(scratch, new byte[1])) {
      for (int i = 0; i < blocks; i++) {
        table.expect(cid(i));
        if (i % 100 == 0) {
          assertTrue(table.arrive(cid(i)));
        }
      }
      for (int i = 0; i < blocks; i += 50) {
        table.expect(cid(i));
        assertEquals(i % 100 != 0, table.arrive(cid(i)));
      }
      assertFalse(table.arrive(cid(blocks)));
      assertEquals(blocks - blocks / 50, table.missing());
    }
    try (Stream<Path> left = Files.list(scratch)) {
      assertEquals(List.of(), left.toList());
    }
  }
}
