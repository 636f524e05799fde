package dev.pinfold.node.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.MemberRecord;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Replica;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.ReplicatedConfig;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.replication.ClusterStatus;
import dev.pinfold.replication.Report;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a cluster's membership in its backup. A running cluster ignores `replicated.members`, so
/// that list is outdated when the cluster has to be bootstrapped again.
public final class MembershipBackup {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipBackup.class);
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final Duration RETRY = Duration.ofMinutes(1);
  private static final Duration UNCLAIMED_RETRY = Duration.ofSeconds(3);
  private static final Duration FOREIGN_RETRY = Duration.ofHours(1);

  private final ReplicatedConfig config;
  private final BackupConfig backup;
  private final Supplier<ClusterStatus> status;
  private final BooleanSupplier mayWrite;
  private final Clock clock;
  private String written = "";

  private MembershipBackup(
      ReplicatedConfig config,
      BackupConfig backup,
      Supplier<ClusterStatus> status,
      BooleanSupplier mayWrite,
      Clock clock) {
    this.config = config;
    this.backup = backup;
    this.status = status;
    this.mayWrite = mayWrite;
    this.clock = clock;
  }

  /// Records each change of the membership, if the member has a backup.
  ///
  /// @param mayWrite false while the store is closed, or is a test copy
  public static void start(
      NodeConfig node,
      Supplier<ClusterStatus> status,
      BooleanSupplier mayWrite,
      Clock clock,
      Closing closing) {
    if (node.backup() != null && node.replicated() != null) {
      MembershipBackup work =
          new MembershipBackup(node.replicated(), node.backup(), status, mayWrite, clock);
      PeriodicTask task = new PeriodicTask("backup-members", work::step, RETRY);
      closing.add("membership backup", task::cancel);
      task.start();
    }
  }

  private Duration step() {
    ClusterStatus now = status.get();
    String members = text(now.self().charter().members());
    Report.Progress progress = now.self().progress();
    if (members.equals(written)
        || progress == null
        || now.unready() != null
        || !mayWrite.getAsBoolean()) {
      return POLL;
    }
    try (Archive archive = Archives.open(backup)) {
      String owner = archive.database();
      if (!progress.database().equals(owner)) {
        return owner == null ? UNCLAIMED_RETRY : FOREIGN_RETRY;
      }
      new MemberRecord(config.name(), clock.instant(), text(config.addresses()), members)
          .write(archive);
    }
    written = members;
    return POLL;
  }

  /// Returns the addresses with which a member bootstraps or joins its cluster, by name. They are
  /// the last ones in the backup, unless the operator has changed the member's list since it ran.
  public static SortedMap<String, String> members(NodeConfig node, ReplicatedConfig config) {
    SortedMap<String, String> configured = config.addresses();
    if (node.backup() == null || Replica.isIn(node.databaseDirectory())) {
      return configured;
    }
    List<MemberRecord> records;
    try (Archive archive = Archives.open(node.backup())) {
      records = MemberRecord.list(archive);
    } catch (ProblemException e) {
      LOG.warn("using replicated.members, because the backup is unreadable: {}", e.getMessage());
      return configured;
    }
    boolean edited =
        records.stream()
            .filter(record -> record.name().equals(config.name()))
            .anyMatch(record -> !record.configured().equals(text(configured)));
    if (edited || records.isEmpty()) {
      return configured;
    }
    SortedMap<String, String> last = parse(records.getLast().members());
    if (last.equals(configured)
        || !config.self().address().toString().equals(last.get(config.name()))) {
      return configured;
    }
    LOG.info("using the members in the backup instead of replicated.members: {}", text(last));
    return last;
  }

  private static String text(Map<String, String> members) {
    return new TreeMap<>(members)
        .entrySet().stream()
            .map(member -> member.getKey() + "=" + member.getValue())
            .collect(Collectors.joining(","));
  }

  private static SortedMap<String, String> parse(String text) {
    SortedMap<String, String> members = new TreeMap<>();
    for (String member : text.split(",", -1)) {
      String[] parts = member.split("=", 2);
      members.put(parts[0], parts[1]);
    }
    return members;
  }
}
