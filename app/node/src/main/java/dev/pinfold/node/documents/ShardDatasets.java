package dev.pinfold.node.documents;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.shards.Volumes;
import dev.pinfold.volumes.spec.Tier;
import dev.pinfold.volumes.tool.Dataset;
import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.Host;
import dev.pinfold.volumes.tool.Tool;
import dev.pinfold.volumes.tool.Zfs;
import dev.pinfold.volumes.tool.ZfsCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Creates a ZFS dataset for each shard replica under its tier's parent dataset. A tier without a
/// parent on this node uses that of `hot`.
/// @param roots the parent dataset of each tier
record ShardDatasets(Zfs zfs, Map<Tier, DatasetName> roots) implements Volumes {
  private static final List<String> MOUNT = List.of("mountpoint", "mounted");

  static ShardDatasets of(Map<Tier, String> roots) {
    Map<Tier, DatasetName> names = new TreeMap<>();
    roots.forEach((tier, root) -> names.put(tier, new DatasetName(root)));
    return new ShardDatasets(new Zfs(new Tool(Host.HERE)), names);
  }

  private Stream<Dataset> copies() {
    return roots.values().stream()
        .distinct()
        .flatMap(
            root -> {
              Map<DatasetName, Dataset> tree = zfs.tree(root, MOUNT);
              if (tree.isEmpty()) {
                throw new ProblemException(
                    Problem.of(
                        Problem.Kind.INVALID,
                        ErrorCodes.VOLUME_MISSING,
                        "dataset "
                            + root
                            + " does not exist: create it, or change shards.datasets"));
              }
              return tree.values().stream()
                  .filter(dataset -> dataset.name().equals(root.child(name(dataset))));
            });
  }

  private static String name(Dataset dataset) {
    String text = dataset.name().text();
    return text.substring(text.lastIndexOf('/') + 1);
  }

  private Optional<Dataset> find(String name) {
    return copies().filter(dataset -> name(dataset).equals(name)).findFirst();
  }

  @Override
  public Path open(String name, String word) {
    Dataset dataset =
        find(name).orElseGet(() -> create(name, Tier.valueOf(word.toUpperCase(Locale.ROOT))));
    // Writing to an unmounted mount point would put the data on the wrong disk.
    if (!dataset.property("mounted").value().equals("yes")) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.VOLUME_NOT_MOUNTED,
              "the dataset is not mounted; load its key if it is encrypted, then run: zfs"
                  + " mount "
                  + dataset.name()));
    }
    return Path.of(dataset.property("mountpoint").value());
  }

  private Dataset create(String name, Tier tier) {
    DatasetName dataset =
        Objects.requireNonNull(roots.getOrDefault(tier, roots.get(Tier.HOT))).child(name);
    List<Object> arguments = new ArrayList<>(List.of("-o", "sync=standard", "-o", "atime=off"));
    new TreeMap<>(tier.properties())
        .forEach((property, value) -> arguments.addAll(List.of("-o", property + "=" + value)));
    arguments.add(dataset);
    zfs.tool().run(ZfsCommand.zfs(dataset, "create", arguments));
    return find(name).orElseThrow();
  }

  @Override
  public List<String> names() {
    return copies().map(ShardDatasets::name).toList();
  }

  /// Destroys a replica's dataset. Fails if it has snapshots, which someone may still need.
  @Override
  public void delete(String name) {
    find(name)
        .ifPresent(
            dataset -> zfs.tool().run(ZfsCommand.zfs(dataset.name(), "destroy", dataset.name())));
  }
}
