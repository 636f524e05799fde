package dev.pinfold.replication;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.Replica;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.replication.log.JournalMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Quorum-loss recovery: converts a stopped member into a standalone database when a majority is
/// permanently lost.
///
/// Not thread-safe.
public final class Survivor implements AutoCloseable {

  private final Path database;
  private final DatabaseOptions options;
  private final MemberDirectory home;
  private String history = "";

  /// The data that the member has.
  ///
  /// @param name the member's name, or empty if its membership file is lost
  /// @param others the addresses of the other members that it knew, by name
  /// @param commit its last commit after applying its whole log
  /// @param time the time of that commit
  /// @param damage why the log may be incomplete, or empty if it is intact
  public record Findings(
      String name, SortedMap<String, String> others, long commit, Instant time, String damage) {}

  /// Opens a member's directories, as given in [MemberOptions].
  ///
  /// @throws ProblemException `no_member`, `directory_in_use`
  public Survivor(Path directory, Path database, DatabaseOptions options) {
    if (!Replica.isIn(database)) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND,
              ErrorCodes.NO_MEMBER,
              database + " is not the database of a cluster member"));
    }
    this.database = database;
    this.options = options;
    try {
      this.home = new MemberDirectory(directory, database);
    } catch (IOException e) {
      throw ReplicationErrors.of(e);
    }
  }

  /// Reports what a recovery would keep, without changing the database.
  public Findings examine() {
    Path trial = home.scratch().resolve("trial");
    try {
      home.clearScratch();
      try (Replica replica = new Replica(database, options, 0)) {
        replica.reader().checkpoint(trial);
      }
      Findings findings = applyLog(trial);
      home.clearScratch();
      return findings;
    } catch (IOException e) {
      throw ReplicationErrors.of(e);
    }
  }

  /// Returns the database and the timeline that [#examine] found, as in [Database#history].
  public String history() {
    if (history.isEmpty()) {
      examine();
    }
    return history;
  }

  /// Applies the whole log, because an acknowledged entry may not be known here as committed.
  private Findings applyLog(Path copy) throws IOException {
    MemberDirectory.Membership self = home.membership();
    try (Replica replica = new Replica(copy, options, 0)) {
      String name = self == null ? "" : Report.nameOf(self.voter());
      SortedMap<String, String> others = new TreeMap<>();
      String damage = "its Raft log is missing";
      MemberDirectory.Recovery interrupted = home.recovery();
      if (self == null && interrupted != null) {
        name = interrupted.name();
        others.putAll(interrupted.others());
        damage = interrupted.damage();
      } else if (self != null) {
        JournalMachine machine =
            new JournalMachine(
                replica, self.position(), Engine.FORMAT_MAX, new JournalMachine.Observer() {});
        damage = applyLog(machine);
        others.putAll(machine.charter().with(name, null).members());
      }
      history = replica.reader().history();
      return new Findings(
          name, others, replica.last().last(), Instant.ofEpochMilli(replica.last().time()), damage);
    }
  }

  private String applyLog(JournalMachine machine) throws IOException {
    long applied = machine.position().index();
    try {
      home.log()
          .read(
              entry -> {
                if (entry.getIndex() > applied && entry.hasStateMachineLogEntry()) {
                  machine.apply(entry);
                }
              });
      return home.differs() ? "its database differed from that of the majority" : "";
    } catch (ProblemException e) {
      if (!Set.of(ErrorCodes.MEMBER_LOG_DAMAGED, ErrorCodes.JOURNAL_OUT_OF_ORDER)
          .contains(e.problem().code())) {
        throw e;
      }
      return e.problem().message();
    }
  }

  /// Converts the database into a standalone one, from which a new cluster can be bootstrapped. It
  /// starts a new timeline, because other members may have had later commits. Safe to repeat after
  /// a crash; until then, the member does not start.
  ///
  /// @param prepare changes the database before it becomes usable
  public void secede(Consumer<Database> prepare) {
    try {
      // The marker comes first, because the log may contain entries that were never committed.
      Findings found = examine();
      home.beginRecovery(
          new MemberDirectory.Recovery(found.name(), found.others(), found.damage()));
      applyLog(database);
      home.forget();
      home.differs(false);
      Database.beginBranch(database);
      Replica.release(database, options, prepare);
      home.endRecovery();
    } catch (IOException e) {
      throw ReplicationErrors.of(e);
    }
  }

  @Override
  public void close() {
    try {
      home.close();
    } catch (IOException e) {
      throw ReplicationErrors.of(e);
    }
  }
}
