package dev.pinfold.pins.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.documents.DocumentRegistry;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PinImportTest {

  @Test
  void nextId_moreIdsThanCountersInOneMillisecond_continuesInTheNextOne(@TempDir Path directory) {
    try (Database database = Database.open(directory, DatabaseOptions.DEFAULT)) {
      PinImport running = PinImport.begin(new DocumentRegistry(database), new SplittableRandom(1));
      BitSet ties = new BitSet();
      for (int i = 0; i < 1 << 20; i++) {
        int tie = (int) RequestIds.tie(running.nextId(7, 1_000));
        assertFalse(ties.get(tie));
        ties.set(tie);
      }
      assertEquals(1 << 20, ties.get(1 << 20, 2 << 20).cardinality(), "all name import 1");
      RequestId next = running.nextId(7, 1_000);
      assertEquals(1_001, next.millis());
    }
  }
}
