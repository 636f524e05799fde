package dev.pinfold.agent.pool;

import dev.pinfold.agent.protocol.PoolState;
import dev.pinfold.base.ProblemException;
import dev.pinfold.volumes.tool.Dataset;
import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.FailureType;
import dev.pinfold.volumes.tool.Host;
import dev.pinfold.volumes.tool.Tool;
import dev.pinfold.volumes.tool.Zfs;
import dev.pinfold.volumes.tool.ZfsCommand;
import dev.pinfold.volumes.watch.measure.DatasetMeasure;
import dev.pinfold.volumes.watch.measure.Kstat;
import dev.pinfold.volumes.watch.measure.Measurement;
import dev.pinfold.volumes.watch.measure.Measuring;
import dev.pinfold.volumes.watch.measure.PoolMeasure;
import dev.pinfold.volumes.watch.measure.PoolSpace;
import dev.pinfold.volumes.watch.measure.PoolStatus;
import dev.pinfold.volumes.watch.measure.Scan;
import dev.pinfold.volumes.watch.measure.Vdev;
import java.nio.file.Files;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The dataset of a daemon's repository. The blocks are in its child `blocks`, if that exists.
///
/// No method needs privileges. None opens a file on the dataset, which would block a thread
/// uninterruptibly while the pool is suspended. Failures are [ProblemException]s. Thread-safe.
public final class ZfsDataset {

  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(20);

  /// A command that hangs in the kernel cannot be killed, so their number is limited.
  private static final int PROCESSES_MAX = 16;

  /// The space of the dataset with the blocks, after compression and within its quotas.
  ///
  /// @param mountpoint a directory, `legacy` or `none`
  public record Space(long usedBytes, long availableBytes, String mountpoint) {}

  private final DatasetName name;
  private final DatasetName blocks;
  private final Tool tool = new Tool(Host.HERE, QUERY_TIMEOUT);
  private final Zfs zfs = new Zfs(tool);
  private final Kstat kstat = new Kstat(Kstat.LINUX);
  private final Measuring measuring;

  /// Counted once per measurement, because that reads all of `/proc`.
  private volatile long processes;

  public ZfsDataset(String name, Clock clock) {
    this.name = new DatasetName(name);
    this.blocks = this.name.child("blocks");
    this.measuring = new Measuring(kstat, List.of(this.name), clock);
  }

  public String name() {
    return name.text();
  }

  /// Returns why an agent must not start with this dataset, or null. A faulted pool is no such
  /// reason, because the agent has to report it.
  public @Nullable String misconfiguration() {
    if (!Files.isDirectory(Kstat.LINUX)) {
      return "the ZFS kernel module is not loaded on this host";
    }
    if (fault() != null) {
      return null;
    }
    Map<DatasetName, Dataset> tree = zfs.tree(name, List.of("sync"));
    if (tree.isEmpty()) {
      return "the dataset does not exist; create it with \"pinfold zfs ipfs\"";
    }
    for (DatasetName each : List.of(name, blocks)) {
      Dataset dataset = tree.get(each);
      if (dataset != null && dataset.property("sync").value().equals("disabled")) {
        return "sync=disabled loses data in a power failure; run \"zfs set sync=standard "
            + each
            + "\"";
      }
    }
    return null;
  }

  /// Returns why the pool cannot serve, or null. This never blocks.
  private @Nullable String fault() {
    String state = Objects.requireNonNullElse(kstat.state(name.pool()), "not imported");
    // The kernel reports TRANSITIONING while it reloads a pool's devices.
    return List.of("ONLINE", "DEGRADED", "TRANSITIONING").contains(state)
        ? null
        : "the ZFS pool " + name.pool() + " is " + state.toLowerCase(Locale.ROOT);
  }

  private void requireResponsive(String operation) {
    String fault = fault();
    if (fault != null) {
      throw FailureType.POOL_SUSPENDED.failure(operation, name(), fault);
    }
    if (processes >= PROCESSES_MAX) {
      throw FailureType.TIMEOUT.failure(
          operation, name(), "earlier ZFS commands have not returned");
    }
  }

  PoolState measure() {
    String fault = fault();
    if (fault != null) {
      return faulted(fault);
    }
    processes = ProcessHandle.current().children().count();
    requireResponsive("measure");
    Measurement all = measuring.measure(0);
    DatasetName holder = all.datasets().containsKey(blocks) ? blocks : name;
    DatasetMeasure dataset = all.datasets().get(holder);
    PoolMeasure pool = all.pools().get(name.pool());
    PoolSpace space = pool == null ? null : pool.space();
    if (pool == null || space == null || dataset == null) {
      return explainFailure(all);
    }
    // The property covers only this process's mount namespace, and the statistics cover all.
    if (!dataset.setting("mounted").value().equals("yes") && !all.io().containsKey(holder)) {
      return faulted("the ZFS dataset " + holder + " is not mounted");
    }
    PoolStatus status = pool.status();
    boolean online = status.health().equals("ONLINE");
    return new PoolState(
        name(),
        online ? PoolState.Health.ONLINE : PoolState.Health.DEGRADED,
        online ? "" : "the ZFS pool " + name.pool() + " is degraded" + failedDevice(status),
        statistics(status, space, dataset, all.at()));
  }

  private PoolState explainFailure(Measurement all) {
    requireResponsive("measure");
    ProblemException failure =
        all.failures().values().stream()
            .flatMap(List::stream)
            .findFirst()
            .map(ProblemException::new)
            .orElseGet(() -> FailureType.POOL_SUSPENDED.failure("measure", name(), ""));
    if (failure.problem().code().equals(FailureType.NOT_FOUND.code())) {
      return faulted("the ZFS dataset " + name + " does not exist");
    }
    throw failure;
  }

  private PoolState faulted(String reason) {
    return new PoolState(name(), PoolState.Health.FAULTED, reason, null);
  }

  private static String failedDevice(PoolStatus status) {
    return status.vdevs().stream()
        .filter(vdev -> vdev.isLeaf() && !vdev.state().equals("ONLINE"))
        .map(vdev -> " (" + vdev.name() + " is " + vdev.state() + ")")
        .findFirst()
        .orElse("");
  }

  private static PoolState.Statistics statistics(
      PoolStatus status, PoolSpace space, DatasetMeasure dataset, Instant now) {
    Instant scanned = status.scan().state() == Scan.State.CANCELED ? null : status.scan().at();
    long since = scanned == null ? dataset.setting("creation").number() : scanned.getEpochSecond();
    // Groups count too, because RAIDZ cannot attribute every error to a disk.
    List<Vdev> vdevs = status.vdevs();
    return new PoolState.Statistics(
        vdevs.stream().mapToLong(Vdev::readErrors).sum(),
        vdevs.stream().mapToLong(Vdev::writeErrors).sum(),
        vdevs.stream().mapToLong(Vdev::checksumErrors).sum(),
        status.dataErrors(),
        dataset.used(),
        dataset.available(),
        dataset.compressRatio(),
        (int) Math.round(100 * space.fragmentation().orElse(0)),
        Math.max(0, now.getEpochSecond() - since));
  }

  /// Measures only the space, with one command.
  public Space space() {
    requireResponsive("get");
    Map<DatasetName, Dataset> tree = zfs.tree(name, List.of("used", "available", "mountpoint"));
    Dataset dataset = tree.get(tree.containsKey(blocks) ? blocks : name);
    if (dataset == null) {
      throw FailureType.NOT_FOUND.failure("get", name(), "");
    }
    return new Space(
        dataset.property("used").number(),
        dataset.property("available").number(),
        dataset.property("mountpoint").value());
  }

  /// Returns when all earlier writes to the pool are on disk.
  public void sync() {
    requireResponsive("sync");
    tool.run(ZfsCommand.zpool(name.pool(), "sync", name.pool()), Tool.PATIENCE);
  }
}
