package dev.pinfold.volumes.layout;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.volumes.plan.Plan;
import dev.pinfold.volumes.plan.Step;
import dev.pinfold.volumes.spec.KeySource;
import dev.pinfold.volumes.spec.Tier;
import dev.pinfold.volumes.tool.Dataset;
import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.Property;
import dev.pinfold.volumes.tool.Zfs;
import dev.pinfold.volumes.tool.ZfsCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Plans the two datasets of a Kubo repository. It never destroys or hides data.
///
/// The parent is the repository directory, with Kubo's configuration and pin datastore. Its child
/// `blocks` is mounted where Kubo stores the blocks, and shares the parent's key and quota.
///
/// @param mountpoint null to inherit it, or to keep the current one
/// @param quota the limit in bytes, 0 for none, or null to keep the current one
/// @param key the key of a new dataset, or null
/// @param overrides the properties of `blocks` that replace those of the tier
public record IpfsLayout(
    DatasetName dataset,
    Tier tier,
    @Nullable Path mountpoint,
    @Nullable Long quota,
    @Nullable KeySource key,
    Map<String, String> overrides) {

  private static final String ROLE = "pinfold:ipfs";
  private static final String BLOCKS = "blocks";
  private static final String MOUNTPOINT = "mountpoint";
  private static final String ENCRYPTION = "encryption";

  public IpfsLayout {
    overrides = Map.copyOf(overrides);
  }

  /// Returns the steps that remain.
  ///
  /// @throws ProblemException `unsafe_property`, `root_missing`, `mountpoint_needed`,
  ///     `encryption_differs`, `zfs_exists`, `zfs_feature_missing`
  public Plan plan(Zfs zfs) {
    Map<DatasetName, Map<String, String>> wanted =
        new TreeMap<>(
            Map.of(dataset, repositoryProperties(), dataset.child(BLOCKS), blockProperties()));
    Set<String> asked = new TreeSet<>(Set.of(MOUNTPOINT, ENCRYPTION));
    wanted.values().forEach(properties -> asked.addAll(properties.keySet()));
    Map<String, String> pool = LayoutPlanner.pool(zfs, dataset);
    Map<DatasetName, Dataset> tree = zfs.tree(dataset, asked);
    List<Step> steps = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    wanted.forEach(
        (name, properties) -> {
          LayoutPlanner.verifyFeatures(name, properties, key != null, pool);
          Dataset there = tree.get(name);
          if (there == null) {
            steps.add(creation(name, properties, directory(zfs)));
          } else {
            update(there, properties, steps, notes);
          }
        });
    if (key != null && !tree.containsKey(dataset)) {
      notes.add(
          "after each reboot, load the key before Kubo starts: pinfold zfs key load "
              + dataset
              + " --key-file FILE && zfs mount -a");
    }
    return new Plan(dataset, pool.getOrDefault(LayoutPlanner.POOL_GUID, ""), steps, notes);
  }

  /// The pin datastore has small, synced writes in every tier.
  private Map<String, String> repositoryProperties() {
    Map<String, String> properties = Properties.of(Tier.HOT.properties(), Map.of(), "");
    properties.put(ROLE, "repository");
    if (mountpoint != null) {
      properties.put(MOUNTPOINT, mountpoint.toString());
    }
    if (quota != null) {
      properties.put("quota", quota.toString());
    }
    return properties;
  }

  /// Kubo reads and writes whole blocks, so one record per block needs the least space and I/O. The
  /// measurements are in `docs/operations/zfs-ipfs.md`.
  private Map<String, String> blockProperties() {
    Map<String, String> defaults = new TreeMap<>(tier.properties());
    defaults.put("recordsize", Integer.toString(1 << 20));
    Map<String, String> properties = Properties.of(defaults, overrides, "--property ");
    properties.put(ROLE, BLOCKS);
    // A snapshot would retain the blocks that garbage collection deletes.
    properties.put("com.sun:auto-snapshot", "false");
    return properties;
  }

  /// Returns the repository directory (`IPFS_PATH`), also before the datasets exist.
  ///
  /// @throws ProblemException `root_missing`, `mountpoint_needed`
  public Path directory(Zfs zfs) {
    Dataset own = zfs.dataset(dataset, List.of(MOUNTPOINT));
    int slash = dataset.text().lastIndexOf('/');
    Dataset nearest =
        own != null || slash < 0
            ? own
            : zfs.dataset(new DatasetName(dataset.text().substring(0, slash)), List.of(MOUNTPOINT));
    if (nearest == null) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.NOT_FOUND,
                  ErrorCodes.ROOT_MISSING,
                  "the parent dataset does not exist; create it with zfs create")
              .with("dataset", dataset.text()));
    }
    if (mountpoint != null) {
      return mountpoint;
    }
    Path path = Path.of(nearest.property(MOUNTPOINT).value());
    if (!path.isAbsolute()) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.MOUNTPOINT_NEEDED,
                  "the dataset would not inherit a mountpoint: specify one")
              .with("dataset", dataset.text()));
    }
    return own != null ? path : path.resolve(dataset.text().substring(slash + 1));
  }

  private Step creation(DatasetName name, Map<String, String> properties, Path directory) {
    List<String> settings = Properties.changes(properties, Map.of());
    if (name.equals(dataset)) {
      requireEmpty(directory);
      return LayoutPlanner.creation(
          "create the dataset for Kubo's configuration and pin datastore", name, settings, key);
    }
    requireEmpty(directory.resolve(BLOCKS));
    return LayoutPlanner.creation("create the dataset for Kubo's blocks", name, settings, null);
  }

  private void update(
      Dataset there, Map<String, String> properties, List<Step> steps, List<String> notes) {
    DatasetName name = there.name();
    Property role = there.property(ROLE);
    if (!role.isLocal() || !role.value().equals(properties.get(ROLE))) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.ZFS_EXISTS,
                  "the dataset exists and was not created as a Kubo repository; name a new dataset")
              .with("dataset", name.text()));
    }
    if (key != null && there.property(ENCRYPTION).value().equals("off")) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.ENCRYPTION_DIFFERS,
                  "the dataset is not encrypted, which cannot be changed in place; name a new dataset")
              .with("dataset", name.text()));
    }
    List<String> changes = Properties.changes(properties, LayoutPlanner.values(there));
    if (changes.isEmpty()) {
      return;
    }
    for (String change : changes) {
      String[] setting = change.split("=", 2);
      if (setting[0].equals(MOUNTPOINT)) {
        requireEmpty(Path.of(setting[1]));
      } else if (Properties.NEW_WRITES_ONLY.contains(setting[0])) {
        notes.add(change + " applies only to new data in " + name);
      }
    }
    changes.add(name.text());
    steps.add(Step.of("update the properties of " + name, ZfsCommand.zfs(name, "set", changes)));
  }

  /// ZFS mounts over existing files without a warning.
  private static void requireEmpty(Path directory) {
    if (Files.notExists(directory)) {
      return;
    }
    try (Stream<Path> files = Files.list(directory)) {
      if (files.findAny().isPresent()) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.CONFLICT,
                    ErrorCodes.ZFS_EXISTS,
                    "the mountpoint contains files, which the dataset would hide; move them, or choose another mountpoint")
                .with("directory", directory.toString()));
      }
    } catch (IOException e) {
      throw Disk.failure(e, "list " + directory);
    }
  }
}
