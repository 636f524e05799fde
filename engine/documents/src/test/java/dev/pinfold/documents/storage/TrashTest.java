package dev.pinfold.documents.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrashTest {

  private static final int PIECE = 1 << 20;

  @TempDir Path directory;

  private static byte[] noise(int seed) {
    byte[] noise = new byte[3 * PIECE];
    new Random(seed).nextBytes(noise);
    return noise;
  }

  private static List<Path> files(Path folder, String suffix) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(file -> file.toString().endsWith(suffix)).toList();
    }
  }

  private static void put(Store store, byte[] value) {
    WriteBuffer batch = new WriteBuffer();
    batch.put(Table.DOCUMENTS, new byte[] {1}, value);
    store.write(batch, true);
  }

  @Test
  void aFileShrinksBeforeItGoesUnlessItHasAnotherName() throws IOException {
    Path alone = Files.write(directory.resolve("alone"), noise(1));
    Path linked = Files.write(directory.resolve("linked"), noise(2));
    Path other = Files.createLink(directory.resolve("other"), linked);
    try (FileChannel open = FileChannel.open(alone)) {
      Trash.delete(alone);
      assertEquals(PIECE, open.size());
    }
    Trash.delete(alone);
    Trash.delete(linked);
    assertEquals(List.of(other), files(directory, ""));
    assertArrayEquals(noise(2), Files.readAllBytes(other));
  }

  @Test
  void aLogOfAStoreShrinksBeforeItGoes() throws Exception {
    try (Store store = new Store(directory, StoreOptions.DEFAULT)) {
      put(store, noise(1));
      Path log = files(directory, ".log").getFirst();
      try (FileChannel open = FileChannel.open(log)) {
        store.flush();
        while (Files.exists(log) || !files(directory, ".trash").isEmpty()) {
          Thread.sleep(5);
        }
        assertTrue(open.size() <= PIECE);
      }
    }
  }

  @Test
  void aClosedStoreHasNoTrashAndItsCheckpointsAreWhole() throws IOException {
    Path database = directory.resolve("database");
    List<Path> checkpoints = new ArrayList<>();
    try (Store store = new Store(database, StoreOptions.DEFAULT)) {
      for (int i = 0; i < 3; i++) {
        put(store, noise(i));
        checkpoints.add(directory.resolve("checkpoint-" + i));
        store.checkpoint(checkpoints.getLast());
        store.compact();
      }
      Files.write(database.resolve("000001.sst.trash"), noise(0));
    }
    assertEquals(List.of(), files(database, ".trash"));
    for (int i = 0; i < checkpoints.size(); i++) {
      try (Store store = new Store(checkpoints.get(i), StoreOptions.DEFAULT)) {
        assertArrayEquals(noise(i), store.get(Table.DOCUMENTS, new byte[] {1}));
      }
    }
  }
}
