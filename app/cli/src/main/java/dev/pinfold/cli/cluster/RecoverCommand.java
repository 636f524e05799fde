package dev.pinfold.cli.cluster;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Timeline;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.server.NodeOptions;
import dev.pinfold.node.backup.Archives;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.node.config.MemberAddress;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.documents.DocumentStore;
import dev.pinfold.node.member.StandaloneConversion;
import dev.pinfold.replication.Survivor;
import dev.pinfold.shards.ShardSurvivor;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold cluster recover`.
@Command(
    name = "recover",
    description = "Recovers from permanent quorum loss by keeping only this stopped node's data.",
    footer = {
      "",
      "Examples:",
      "  pinfold cluster recover --config FILE        show what may be lost",
      "  pinfold cluster recover --config FILE --yes",
      "If several members survive, use the one with the highest commit number."
    })
final class RecoverCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin NodeOptions node = new NodeOptions();

  @Option(names = "--yes", description = "Perform the recovery instead of only showing its effect.")
  boolean yes;

  @Option(
      names = "--ignore-backup",
      description =
          "Recover from this member even if the backup has later changes or is unreadable.")
  boolean ignoreBackup;

  /// The result of comparing the member with the configured backup.
  ///
  /// @param newest the backup's latest recovery window, or null if it has none for this database
  /// @param objection why a recovery may lose more than a restore, or null if it cannot
  private record Backup(
      Timeline.@Nullable Stretch newest, String note, @Nullable String objection) {}

  @Override
  public Integer call() {
    NodeConfig config = node.read();
    ShardSurvivor documents = DocumentStore.survivor(config);
    boolean hasPins = documents == null || config.replicated() != null;
    // The documents come first: until the pins are converted, the command can be run again.
    boolean recovered =
        hasPins
            ? StandaloneConversion.ofSurvivor(
                config,
                (history, found) -> {
                  explain(found, compare(config.backup(), history, found));
                  return recover(documents);
                })
            : recover(documents);
    if (!recovered) {
      throw new ProblemException(
          Problem.of(Problem.Kind.CONFLICT, ErrorCodes.NOT_CONFIRMED, "nothing was changed")
              .with(
                  NextStep.DETAIL,
                  "if the other members are permanently lost, run the command again with --yes"));
    }
    Output output = common.output();
    if (hasPins) {
      output.note("This is now the database of a single server. Next:");
      output.note(
          "  start it as the only member in --cluster, then add empty members with `pinfold cluster add`");
      output.note("  check the pins, then run `pinfold backup release-unpins`");
    } else {
      output.note("This is now the only node of a new cluster. Start it, then add empty nodes.");
    }
    return ExitCode.DONE.number();
  }

  /// Shows the effect on the documents, if there are any, and recovers them if that is confirmed.
  /// @return whether the recovery is confirmed
  private boolean recover(@Nullable ShardSurvivor documents) {
    if (documents != null) {
      common
          .output()
          .note(
              "This node has a replica of every shard. The last changes of documents may be lost,"
                  + " and the last cross-shard transactions may be incomplete; a restore from a"
                  + " backup has whole transactions. The backup of the documents is not compared with"
                  + " this node; `pinfold backup ls` shows how recent it is.");
      if (yes) {
        documents.others().forEach(RecoverCommand::verifyGone);
        documents.recover();
      }
    }
    return yes;
  }

  private static Backup compare(
      @Nullable BackupConfig config, String history, Survivor.Findings found) {
    if (config == null) {
      return new Backup(
          null,
          "No backup is configured. If the cluster has one, add --config: it may have later changes.",
          null);
    }
    String[] databaseAndTimeline = history.split("-", 2);
    List<Timeline.Stretch> windows;
    try (Archive archive = Archives.open(config)) {
      windows =
          databaseAndTimeline[0].equals(archive.database())
              ? archive.timeline().stretches()
              : List.of();
    } catch (ProblemException e) {
      return new Backup(
          null,
          "The backup cannot be read: " + e.problem().message() + ".",
          "the backup may have later changes, so make it readable first");
    }
    if (windows.isEmpty()) {
      return new Backup(null, config.to() + " has no backup of this database.", null);
    }
    Timeline.Stretch newest = windows.getLast();
    String has = "The backup has all changes up to commit " + newest.commit();
    boolean ahead = newest.commit() > found.commit();
    // Commit numbers of different timelines do not show whether one contains the other.
    if (!ahead
        && HexFormat.fromHexDigitsToLong(newest.branch())
            == HexFormat.fromHexDigitsToLong(databaseAndTimeline[1])) {
      return new Backup(newest, has + ", so it has no pins that this member lacks.", null);
    }
    return new Backup(
        newest,
        has
            + ", written at "
            + newest.to()
            + (ahead
                ? ", so it is more recent than this member."
                : " in another timeline, so it may have changes that this member lacks."),
        "to keep the backup's later changes, move this member's data directory aside and run"
            + " `pinfold restore` with the same configuration");
  }

  private void explain(Survivor.Findings found, Backup backup) {
    Output output = common.output();
    output.thing(
        Json.object(
            "member",
            found.name(),
            "commit",
            found.commit(),
            "time",
            found.time().toString(),
            "others",
            found.others(),
            "damage",
            found.damage(),
            "backup_commit",
            backup.newest() == null ? 0 : backup.newest().commit()),
        Long.toString(found.commit()),
        "This member has all changes up to commit "
            + found.commit()
            + ", written at "
            + found.time()
            + ".");
    output.flush();
    if (!found.damage().isEmpty()) {
      output.note("It may have lost later changes: " + found.damage() + ".");
    }
    output.note(backup.note());
    output.note(
        "Later changes that other members acknowledged will be lost, and unacknowledged changes may be kept.");
    output.note(
        "Never restart these members with their old data: "
            + String.join(", ", found.others().keySet()));
    if (yes) {
      found.others().forEach(RecoverCommand::verifyGone);
    }
    if (backup.objection() != null && !ignoreBackup) {
      throw new ProblemException(
          Problem.of(Problem.Kind.CONFLICT, ErrorCodes.NOT_CONFIRMED, "nothing was changed")
              .with(
                  NextStep.DETAIL,
                  backup.objection()
                      + "; to give up the changes that this member lacks instead, add --yes --ignore-backup"));
    }
  }

  private static void verifyGone(String name, String address) {
    MemberAddress other = MemberAddress.of(name + "=" + address);
    if (other.answers()) {
      throw new ProblemException(
          Problem.of(Problem.Kind.CONFLICT, ErrorCodes.MEMBER_RUNS, other + " is still running")
              .with(
                  NextStep.DETAIL,
                  "stop all members first; if a majority can run, no recovery is needed"));
    }
  }
}
