package dev.pinfold.volumes.layout;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.volumes.access.Delegation;
import dev.pinfold.volumes.plan.Plan;
import dev.pinfold.volumes.plan.Step;
import dev.pinfold.volumes.spec.KeySource;
import dev.pinfold.volumes.spec.ShardSpec;
import dev.pinfold.volumes.spec.VolumesSpec;
import dev.pinfold.volumes.tool.Dataset;
import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.FailureType;
import dev.pinfold.volumes.tool.Property;
import dev.pinfold.volumes.tool.Zfs;
import dev.pinfold.volumes.tool.ZfsCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Plans the changes that make the shards' datasets match the volumes file: it creates missing
/// datasets, sets properties that differ, and delegates permissions to the server's user. Only
/// [#removal] destroys anything. The root dataset belongs to the operator and is never changed.
///
/// Planning runs three commands, regardless of the number of shards.
public final class LayoutPlanner {

  /// Who cares for a dataset: set on those that Pinfold makes.
  public static final String SHARD = "pinfold:shard";

  private static final String ENCRYPTION = "encryption";
  private static final String CIPHER = "aes-256-gcm";
  private static final String OFF = "off";
  private static final long SMALL_RECORD = 128 << 10;
  static final String POOL_GUID = "guid";

  /// Features of a pool that something needs, by name.
  private static final List<String> FEATURES =
      List.of("feature@large_blocks", "feature@zstd_compress", "feature@encryption");

  private final Zfs zfs;
  private final VolumesSpec spec;

  public LayoutPlanner(Zfs zfs, VolumesSpec spec) {
    this.zfs = zfs;
    this.spec = spec;
  }

  /// What is left to do.
  ///
  /// @throws ProblemException `unsafe_property`, `root_missing`, `encryption_differs`,
  ///     `zfs_feature_missing`, and what the tools say
  public Plan plan() {
    Set<String> asked = new TreeSet<>(Set.of(ENCRYPTION, SHARD, "used", "mounted", "mountpoint"));
    for (ShardSpec shard : spec.shards().values()) {
      asked.addAll(Properties.of(shard).keySet());
    }
    Map<String, String> pool = pool(zfs, spec.root());
    Map<DatasetName, Dataset> tree = zfs.tree(spec.root(), asked);
    if (!tree.containsKey(spec.root())) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.NOT_FOUND,
                  ErrorCodes.ROOT_MISSING,
                  "the root dataset does not exist; create it with: zfs create " + spec.root())
              .with("dataset", spec.root().text()));
    }
    List<Step> steps = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    for (ShardSpec shard : spec.shards().values()) {
      Map<String, String> properties = Properties.of(shard);
      verifyFeatures(spec.dataset(shard), properties, shard.key() != null, pool);
      Dataset there = tree.get(spec.dataset(shard));
      if (there == null) {
        create(shard, properties, steps, notes);
      } else {
        change(shard, properties, there, steps, notes);
      }
    }
    strangers(tree.keySet(), notes);
    if (spec.user() != null) {
      boolean rotates = spec.shards().values().stream().anyMatch(one -> one.rotation() != null);
      new Delegation(zfs).plan(spec.root(), spec.user(), rotates, steps);
    }
    return new Plan(spec.root(), pool.getOrDefault(POOL_GUID, ""), steps, notes);
  }

  /// Plans the destruction of a shard's dataset and its checkpoints. Replicas are kept.
  ///
  /// @throws ProblemException `shard_in_use` if the volumes file still lists the shard,
  ///     `zfs_not_found`, or `not_a_shard` if the dataset was not created for a shard of that name
  public Plan removal(String shard) {
    if (spec.shards().containsKey(shard)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.SHARD_IN_USE,
                  "the volumes file still lists the shard "
                      + shard
                      + ": remove it from the file first")
              .with("shard", shard));
    }
    DatasetName dataset = spec.root().child(shard);
    Dataset there = zfs.dataset(dataset, List.of(SHARD, "used"));
    if (there == null) {
      throw FailureType.NOT_FOUND.failure("destroy", dataset.text(), "");
    }
    if (!there.property(SHARD).value().equals(shard)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.NOT_A_SHARD,
                  "the dataset was not created for a shard of this name; destroy it manually if you are sure")
              .with("dataset", dataset.text()));
    }
    return new Plan(
        spec.root(),
        zfs.poolGuid(spec.root().pool()),
        List.of(
            Step.destroying(
                "destroy the shard "
                    + shard
                    + ", "
                    + there.property("used").value()
                    + " bytes with all its checkpoints",
                ZfsCommand.zfs(dataset, "destroy", "-r", dataset))),
        List.of("its replicas are kept, and may be the only remaining copy"));
  }

  /// The removal as it is to be done yet: nothing, once the dataset is gone.
  ///
  /// @throws ProblemException `shard_in_use`, `not_a_shard`
  public Plan removalLeft(String shard) {
    return zfs.dataset(spec.root().child(shard), List.of(SHARD)) == null
        ? new Plan(spec.root(), zfs.poolGuid(spec.root().pool()), List.of(), List.of())
        : removal(shard);
  }

  /// Returns the GUID and the features of a dataset's pool.
  static Map<String, String> pool(Zfs zfs, DatasetName dataset) {
    List<String> facts = new ArrayList<>(FEATURES);
    facts.add(POOL_GUID);
    return zfs.pool(dataset.pool(), facts);
  }

  static void verifyFeatures(
      DatasetName dataset,
      Map<String, String> properties,
      boolean encrypted,
      Map<String, String> pool) {
    List<String> needed = new ArrayList<>();
    if (Long.parseLong(properties.getOrDefault("recordsize", "0")) > SMALL_RECORD) {
      needed.add("feature@large_blocks");
    }
    if (properties.getOrDefault("compression", "").startsWith("zstd")) {
      needed.add("feature@zstd_compress");
    }
    if (encrypted) {
      needed.add("feature@encryption");
    }
    for (String feature : needed) {
      if (pool.getOrDefault(feature, "disabled").equals("disabled")) {
        throw FailureType.FEATURE_MISSING.failure(
            "create",
            dataset.text(),
            "the pool needs "
                + feature
                + "; \"zpool upgrade "
                + dataset.pool()
                + "\" enables it, after which older versions of ZFS cannot import the pool");
      }
    }
  }

  /// The step that makes a dataset as that of a shard is to be.
  ///
  /// @param mountpoint where, whatever the shard says
  public static Step creation(ShardSpec shard, DatasetName dataset, Path mountpoint) {
    Map<String, String> properties = new TreeMap<>(Properties.of(shard));
    properties.put("mountpoint", mountpoint.toString());
    return creation(shard, dataset, properties);
  }

  private static Step creation(
      ShardSpec shard, DatasetName dataset, Map<String, String> properties) {
    List<String> settings = Properties.changes(properties, Map.of());
    settings.add(SHARD + "=" + shard.name());
    return creation("create the dataset for shard " + shard.name(), dataset, settings, shard.key());
  }

  /// Returns the step that creates a dataset with settings of the form `name=value`.
  static Step creation(
      String what, DatasetName dataset, List<String> settings, @Nullable KeySource key) {
    List<Object> arguments = new ArrayList<>();
    List<String> all = new ArrayList<>(settings);
    if (key != null) {
      all.addAll(List.of("encryption=" + CIPHER, "keyformat=raw", "keylocation=prompt"));
    }
    for (String property : all) {
      arguments.add("-o");
      arguments.add(property);
    }
    arguments.add(dataset);
    return new Step(what, ZfsCommand.zfs(dataset, "create", arguments), false, key);
  }

  private void create(
      ShardSpec shard, Map<String, String> properties, List<Step> steps, List<String> notes) {
    DatasetName dataset = spec.dataset(shard);
    steps.add(creation(shard, dataset, properties));
    if (shard.key() != null) {
      notes.add(
          dataset
              + " is encrypted from the start and cannot be read without its key,"
              + " so back up the key: pinfold zfs key escrow --help");
    }
    if (spec.user() != null) {
      notes.add(
          "after mounting, change the owner of "
              + dataset
              + ": chown "
              + spec.user()
              + ": "
              + (shard.mountpoint() == null ? "(its mountpoint)" : shard.mountpoint()));
    }
  }

  private void change(
      ShardSpec shard,
      Map<String, String> properties,
      Dataset there,
      List<Step> steps,
      List<String> notes) {
    DatasetName dataset = there.name();
    boolean isEncrypted = !there.property(ENCRYPTION).value().equals(OFF);
    if (isEncrypted != (shard.key() != null)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.ENCRYPTION_DIFFERS,
                  (isEncrypted ? "the dataset is encrypted" : "the dataset is not encrypted")
                      + ", which cannot be changed in place: define another shard and move the data to it")
              .with("dataset", dataset.text()));
    }
    List<String> changes = Properties.changes(properties, values(there));
    if (!there.property(SHARD).value().equals(shard.name())) {
      changes.add(SHARD + "=" + shard.name());
    }
    if (changes.isEmpty()) {
      return;
    }
    List<Object> arguments = new ArrayList<>(changes);
    arguments.add(dataset);
    steps.add(
        Step.of(
            "update the properties of shard " + shard.name(),
            ZfsCommand.zfs(dataset, "set", arguments)));
    String later =
        changes.stream()
            .map(change -> change.substring(0, change.indexOf('=')))
            .filter(Properties.NEW_WRITES_ONLY::contains)
            .collect(Collectors.joining(", "));
    if (!later.isEmpty() && there.property("used").number() > 0) {
      notes.add(
          later
              + " of "
              + dataset
              + " apply to new writes only; existing data is unchanged until it is"
              + " rewritten by compaction or by pinfold zfs move");
    }
  }

  /// Returns a dataset's properties in the form that [Properties#changes] compares.
  static Map<String, String> values(Dataset there) {
    Map<String, String> values = new HashMap<>();
    there
        .properties()
        .forEach(
            (property, value) -> {
              // Inherited values may change with their source; what matters is said here.
              if (value.isLocal() || !isVital(property)) {
                values.put(property, plain(value));
              }
            });
    return values;
  }

  private static boolean isVital(String property) {
    return property.equals("sync") || property.equals("dedup") || property.equals("checksum");
  }

  private static String plain(Property property) {
    return property.value().equals("none") ? "0" : property.value();
  }

  private void strangers(Collection<DatasetName> tree, List<String> notes) {
    Set<DatasetName> ours =
        spec.shards().values().stream().map(spec::dataset).collect(Collectors.toSet());
    List<String> strangers =
        tree.stream()
            .filter(name -> !name.equals(spec.root()))
            .filter(name -> ours.stream().noneMatch(name::isWithin))
            .map(DatasetName::text)
            .toList();
    if (!strangers.isEmpty()) {
      notes.add(
          "ignored, because they are not in the volumes file: " + String.join(", ", strangers));
    }
  }
}
