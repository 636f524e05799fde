package dev.pinfold.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.pinfold.backup.targets.Bucket;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.backup.targets.S3Target;
import dev.pinfold.backup.targets.Target;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RangeReadTest {

  private static void assertRanges(Target target) throws IOException {
    target.put("folder/object", new byte[] {0, 1, 2, 3});
    assertArrayEquals(new byte[] {1, 2}, target.get("folder/object", 1, 2));
    assertArrayEquals(new byte[] {3}, target.get("folder/object", 3, 5));
    assertArrayEquals(new byte[0], target.get("folder/object", 9, 1));
    assertNull(target.get("folder/missing", 0, 1));
  }

  @Test
  void get_fromDirectory_returnsTheExistingPart(@TempDir Path directory) throws IOException {
    assertRanges(new DirectoryTarget(directory));
  }

  @Test
  @Tag("backups")
  void get_fromMinio_returnsTheExistingPart() throws IOException {
    try (SystemProcess minio = Systems.minio();
        Target target =
            new S3Target(
                new Bucket(
                    "pins",
                    "",
                    URI.create("http://127.0.0.1:" + minio.port()),
                    "us-east-1",
                    null,
                    minio.home().resolve("credentials")))) {
      assertRanges(target);
    }
  }
}
