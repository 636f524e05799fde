package dev.pinfold.volumes.layout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import dev.pinfold.bed.Commands;
import dev.pinfold.bed.Pool;
import dev.pinfold.volumes.keys.Keys;
import dev.pinfold.volumes.plan.Execution;
import dev.pinfold.volumes.spec.KeySource;
import dev.pinfold.volumes.spec.Tier;
import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.Host;
import dev.pinfold.volumes.tool.Tool;
import dev.pinfold.volumes.tool.Zfs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("zfs")
class IpfsLayoutOnZfsTest {

  private final Zfs zfs = new Zfs(new Tool(Host.HERE));

  private static IpfsLayout layout(String dataset, Tier tier, Map<String, String> overrides) {
    return new IpfsLayout(new DatasetName(dataset), tier, null, null, null, overrides);
  }

  private int apply(IpfsLayout layout) {
    return new Execution(zfs.tool(), Keys::input, _ -> {})
        .run(layout.plan(zfs), () -> layout.plan(zfs), false);
  }

  private String refusal(IpfsLayout layout) {
    return assertThrows(ProblemException.class, () -> layout.plan(zfs)).problem().code();
  }

  private static List<String> list(String dataset, String properties) {
    return Commands.run("zfs", "list", "-Hr", "-o", properties, dataset).lines();
  }

  @Test
  void creationUnderAnUnsafeParentIsDurableAndATierChangeKeepsTheRest(@TempDir Path directory)
      throws IOException {
    try (Pool pool = Pool.single().property("sync=disabled").create()) {
      String name = pool.name() + "/ipfs";
      KeySource key =
          new KeySource.InFile(
              Files.writeString(Files.createTempFile(directory, "key", ""), "1".repeat(64)));
      Path repository = directory.resolve("repository");
      IpfsLayout hot =
          new IpfsLayout(new DatasetName(name), Tier.HOT, repository, 64 * Pool.MB, key, Map.of());
      // An interrupted plan resumes with its second step.
      new Execution(zfs.tool(), Keys::input, _ -> {}).run(hot.plan(zfs).steps().getFirst());
      assertEquals(1, apply(hot));
      assertEquals(0, apply(hot));
      assertEquals(
          List.of("16K\tlz4\tstandard", "1M\tlz4\tstandard"),
          list(name, "recordsize,compression,sync"));
      assertEquals(List.of(name, name), list(name, "encryptionroot"));

      assertEquals(1, apply(layout(name, Tier.COLD, Map.of())));
      assertEquals(
          List.of("lz4\t64M\t" + repository, "zstd\tnone\t" + repository.resolve("blocks")),
          list(name, "compression,quota,mountpoint"));
    }
  }

  @Test
  void planThatWouldEndangerOrHideDataIsRejected() throws IOException {
    try (Pool pool = Pool.single().create()) {
      String name = pool.name() + "/ipfs";
      assertEquals("unsafe_property", refusal(layout(name, Tier.HOT, Map.of("sync", "disabled"))));
      assertEquals("unsafe_property", refusal(layout(name, Tier.HOT, Map.of("recordsize", "big"))));
      assertEquals("root_missing", refusal(layout(name + "/below", Tier.HOT, Map.of())));
      assertEquals("zfs_exists", refusal(layout(pool.name(), Tier.HOT, Map.of())));

      IpfsLayout layout = layout(name, Tier.HOT, Map.of());
      Path existing = Files.createDirectories(layout.directory(zfs).resolve("datastore"));
      assertEquals("zfs_exists", refusal(layout));
      Files.delete(existing);
      assertEquals(2, apply(layout));
      assertEquals("zfs_exists", refusal(layout(name + "/blocks", Tier.HOT, Map.of())));
      KeySource key = new KeySource.InFile(Path.of("unused"));
      assertEquals(
          "encryption_differs",
          refusal(new IpfsLayout(layout.dataset(), Tier.HOT, null, null, key, Map.of())));

      Commands.run("zfs", "destroy", name + "/blocks");
      Files.createDirectories(layout.directory(zfs).resolve("blocks/AB"));
      assertEquals("zfs_exists", refusal(layout));
    }
  }
}
