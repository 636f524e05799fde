package dev.pinfold.content.kubo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskSyncTest {

  @Test
  void syncsOneFileSystemOnlyIfTheRepositoryAnnouncesTheDaemonsAddress() throws IOException {
    try (Kubo kubo = Kubo.start();
        KuboClient daemon = new KuboClient(kubo.api(), KuboTimeouts.DEFAULT)) {
      DiskSync disk = new DiskSync(daemon, null);
      assertEquals(kubo.repository().resolve("blocks").toAbsolutePath(), disk.findBlocks());
      assertTrue(disk.sync());

      Files.writeString(kubo.repository().resolve("api"), "/ip4/127.0.0.1/tcp/1");
      assertNull(disk.findBlocks());
    }
  }

  /// No call is made, so the address is never resolved.
  @Test
  void daemonWithAnotherAddressIsSyncedOnlyThroughANamedDirectory(@TempDir Path directory) {
    try (KuboClient daemon =
        new KuboClient(URI.create("http://kubo.invalid:5001"), KuboTimeouts.DEFAULT)) {
      assertFalse(new DiskSync(daemon, null).sync());
      assertTrue(new DiskSync(daemon, directory).sync());
    }
  }
}
