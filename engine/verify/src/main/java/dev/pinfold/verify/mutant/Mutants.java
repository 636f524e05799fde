package dev.pinfold.verify.mutant;

import dev.pinfold.documents.lock.rules.LockMode;
import dev.pinfold.documents.lock.rules.WaitRules.Decision;
import dev.pinfold.verify.explore.Property;
import dev.pinfold.verify.protocol.Configuration;
import java.util.ArrayList;
import java.util.List;

/// The catalogue of mutants. The first three are plausible alternative protocols.
public final class Mutants {

  private final List<Mutant> all = new ArrayList<>();

  private Mutants() {
    proposals();
    plans();
    waiting();
    data();
    shards();
  }

  /// Returns all mutants.
  public static List<Mutant> all() {
    return List.copyOf(new Mutants().all);
  }

  private void add(
      String name, String title, String why, Property breaks, Configuration.Builder configuration) {
    all.add(new Mutant(name, title, why, configuration.build(), breaks));
  }

  private static Configuration.Builder named(String name) {
    return Configuration.named(name);
  }

  private void proposals() {
    add(
        "filter-by-documents",
        "A filter locks the filtered field of every document in order, then locks the matching documents, and then"
            + " releases the fields.",
        "Each phase is sorted, but the second conflicts with locks from the first. Sorting each phase does not give a global order.",
        Property.NO_DEADLOCK,
        named("filter-by-documents")
            .transaction(BrokenWays::letsGoOfFilter, "read d1.a", "read d2.a", "write d1")
            .transaction(BrokenWays::letsGoOfFilter, "read d1.a", "read d2.a", "write d2"));
    add(
        "join-by-documents",
        "A join read-locks every document on both sides and upgrades the locks on those that it changes.",
        "Two joins read the same documents, and each needs the other to release S before it can get X.",
        Property.NO_DEADLOCK,
        named("join-by-documents")
            .transaction(BrokenWays::oneByOne, "read d1", "read d2", "write d1")
            .transaction(BrokenWays::oneByOne, "read d1", "read d2", "write d2"));
    add(
        "list-path-by-path",
        "Paths are locked in sorted order, each with its own intention locks.",
        "IS on an ancestor becomes IX when a later path needs it, which is an out-of-order conversion. A plan"
            + " joins all modes of a granule before it acquires any lock.",
        Property.NO_DEADLOCK,
        named("list-path-by-path")
            .transaction(BrokenWays::oneByOne, "read d1.a", "write d1.b")
            .transaction(BrokenWays::oneByOne, "read d1", "write d1.a"));
  }

  private void plans() {
    add(
        "no-order",
        "Locks are acquired in the order in which the transaction names them.",
        "Two transactions that name two paths in opposite orders wait for each other.",
        Property.NO_DEADLOCK,
        named("no-order")
            .transaction(BrokenWays::oneByOne, "write d1.a", "write d2.a")
            .transaction(BrokenWays::oneByOne, "write d2.a", "write d1.a"));
    add(
        "upgrade",
        "A transaction reads a path and later writes it, upgrading S to X.",
        "Two readers of one path both try to upgrade. A plan requests X from the start.",
        Property.NO_DEADLOCK,
        named("upgrade")
            .transaction(BrokenWays::oneByOne, "read d1.a", "write d1.a")
            .transaction(BrokenWays::oneByOne, "read d1.a", "write d1.a"));
    add(
        "late-conversion",
        "A transaction takes U on a path that it will write, and converts it to X after locking other granules.",
        "An earlier reader keeps its S while it waits for one of those other granules. U is safe only if"
            + " its conversion is the very next step.",
        Property.NO_DEADLOCK,
        named("late-conversion")
            .transaction(BrokenWays::convertsLate, "write d1.a", "write d2.a")
            .transaction(BrokenWays::oneByOne, "read d1.a", "read d2.a"));
    add(
        "late-escalation",
        "A transaction escalates to a document lock after it has locked too many paths.",
        "Escalating held locks is a conversion. A plan escalates before it acquires any lock.",
        Property.NO_DEADLOCK,
        named("late-escalation")
            .transaction(BrokenWays::oneByOne, "write d1.a", "write d1.b", "write d1")
            .transaction(BrokenWays::oneByOne, "write d1.c", "write d1.d", "write d1"));
  }

  private void waiting() {
    add(
        "everybody-waits",
        "An out-of-order request waits like any other.",
        "Without a lock order, one transaction must abort. Wound-wait chooses the younger one.",
        Property.NO_DEADLOCK,
        named("everybody-waits")
            .rules(rules -> rules.deciding((_, _, _, _) -> Decision.WAIT))
            .discovered("write d1.a", "write d2.a")
            .discovered("write d2.a", "write d1.a"));
    add(
        "lost-wounds",
        "A wound does not reach its victim.",
        "The older transaction expects the younger to abort, while the younger waits in order for the older.",
        Property.NO_DEADLOCK,
        named("lost-wounds")
            .rules(rules -> rules.losingWounds())
            .discovered("write d2.a", "write d1.a")
            .planned("write d1.a", "write d2.a"));
    add(
        "conversions-wound-nobody",
        "A conversion overtakes an out-of-order waiter, and neither transaction is wounded.",
        "The waiter wounded all its blockers when it was queued. The conversion becomes a new blocker"
            + " without any comparison of ages.",
        Property.NO_DEADLOCK,
        named("conversions-wound-nobody")
            .rules(rules -> rules.conversionsWoundNobody())
            .discovered("read d1.a", "read d1", "read d2.a")
            .discovered("write d2.a", "write d1.b")
            .planned("read d1"));
    add(
        "ages-lost",
        "An aborted transaction gets a new age for its next attempt.",
        "It becomes the youngest each time, so it can be aborted indefinitely.",
        Property.PROGRESS,
        named("ages-lost")
            .rules(rules -> rules.losingAges())
            .discovered("write d2.a", "write d1.a")
            .planned("write d1.a", "write d2.a")
            .endless());
    add(
        "young-before-old",
        "The younger transaction wounds, and the older one aborts.",
        "The oldest transaction aborts in favour of every newcomer, indefinitely.",
        Property.PROGRESS,
        named("young-before-old")
            .rules(
                rules ->
                    rules.deciding(
                        (wounded, inOrder, age, oldest) ->
                            wounded
                                ? Decision.RESTART
                                : inOrder
                                    ? Decision.WAIT
                                    : age < oldest ? Decision.RESTART : Decision.WOUND))
            .discovered("write d2.a", "write d1.a")
            .discovered("write d1.a", "write d2.a")
            .endless());
    add(
        "barging",
        "A request that the holders admit overtakes the waiters.",
        "A stream of readers starves a writer. The protocol never grants a new request ahead of a waiter.",
        Property.PROGRESS,
        named("barging")
            .rules(rules -> rules.barging())
            .planned("write d1")
            .planned("read d1")
            .planned("read d1")
            .endless());
    add(
        "wrong-matrix",
        "S admits IX.",
        "A reader of a whole document must exclude writers of its parts.",
        Property.SERIALIZABLE,
        named("wrong-matrix")
            .rules(
                rules ->
                    rules.admitting(
                        (held, asked) ->
                            held.admits(asked)
                                || (held == LockMode.S && asked == LockMode.IX)
                                || (held == LockMode.IX && asked == LockMode.S)
                                || (held == LockMode.SIX && asked == LockMode.IX)
                                || (held == LockMode.IX && asked == LockMode.SIX)
                                || (held == LockMode.SIX && asked == LockMode.SIX)))
            .planned("read d1", "write d1.a")
            .planned("read d1", "write d1.b"));
  }

  private void data() {
    add(
        "early-release",
        "A filter's locks are released before the commit.",
        "The filter's result can be stale by the time of the write, which is write skew. The protocol holds all locks until the commit.",
        Property.SERIALIZABLE,
        named("early-release")
            .transaction(BrokenWays::releasesEarly, "find .a", "write d1.a")
            .transaction(BrokenWays::releasesEarly, "find .a", "write d2.a"));
    add(
        "no-range-lock",
        "A filter locks only the documents that it finds.",
        "A newly inserted document is a phantom. In the protocol, a filter locks the column, and an insert takes a conflicting IX lock.",
        Property.SERIALIZABLE,
        named("no-range-lock")
            .transaction(
                wanted -> BrokenWays.without(wanted, BrokenWays::isColumn),
                "read d1.a",
                "find .a",
                "write d2")
            .transaction(
                wanted -> BrokenWays.without(wanted, BrokenWays::isColumn),
                "read d1.a",
                "find .a",
                "write d3"));
    add(
        "no-shape-lock",
        "A filter locks its column, but not `#` of the columns above it.",
        "Replacing a whole document does not lock the columns below it, so only its IX on `#` conflicts with the filter.",
        Property.SERIALIZABLE,
        named("no-shape-lock")
            .transaction(
                wanted -> BrokenWays.without(wanted, BrokenWays::isShape), "find .a", "write d1")
            .transaction(
                wanted -> BrokenWays.without(wanted, BrokenWays::isShape), "find .a", "write d2"));
    add(
        "no-column-intention",
        "A writer locks the path in its document, but not the path's column.",
        "A record has two lines of ancestors, its document and its column. A write must take IX on both.",
        Property.SERIALIZABLE,
        named("no-column-intention")
            .transaction(BrokenWays::announcesNoWrites, "find .a", "write d1.b")
            .transaction(BrokenWays::announcesNoWrites, "find .b", "write d2.a"));
    add(
        "no-re-check",
        "Documents are selected without locks, then locked and changed without being checked again.",
        "Another transaction can change the filtered field between the selection and the lock.",
        Property.SERIALIZABLE,
        named("no-re-check")
            .transaction(BrokenWays::doesNotLookAgain, "find .a", "write d1.a")
            .transaction(BrokenWays::doesNotLookAgain, "find .a", "write d2.a"));
  }

  private void shards() {
    add(
        "order-per-shard",
        "Each transaction visits the shards in its own order.",
        "Each lock table sees only sorted requests, and none sees the cycle. The protocol uses one order across all shards.",
        Property.NO_DEADLOCK,
        named("order-per-shard")
            .shards(2)
            .planned("write d0.a", "write d1.a")
            .transaction(BrokenWays::shardsBackwards, "write d0.a", "write d1.a"));
    add(
        "release-per-shard",
        "Locks on one shard are released before those on the next are acquired.",
        "Another transaction can run after this one on the first shard, and before it on the second.",
        Property.SERIALIZABLE,
        named("release-per-shard")
            .shards(2)
            .transaction(BrokenWays::releasesEarly, "read d0.a", "write d1.a")
            .transaction(BrokenWays::releasesEarly, "read d1.a", "write d0.a"));
    add(
        "no-terms",
        "A commit is accepted although the leader that granted its locks has been replaced.",
        "The new leader does not know the old locks and grants them to others. In the protocol, a commit carries the terms of"
            + " its locks, and is rejected if any of them has ended.",
        Property.SERIALIZABLE,
        named("no-terms")
            .leaderChanges(1)
            .withoutTerms()
            .planned("read d1.a", "write d2.a")
            .planned("read d2.a", "write d1.a"));
  }
}
