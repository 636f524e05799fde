package dev.pinfold.verify.protocol;

import dev.pinfold.documents.lock.rules.Granule;
import dev.pinfold.documents.lock.rules.LockMode;
import dev.pinfold.documents.lock.rules.LockPlan;
import dev.pinfold.documents.lock.rules.WaitRules;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The input of a model checker: a few transactions and their accesses. The first transaction is
/// the oldest.
///
/// @param programs one per transaction
/// @param accesses the accesses of all transactions, numbered consecutively
/// @param meets for each access, a bit set of the accesses that conflict with it
/// @param endless whether each finished transaction is followed by a new one
/// @param leaderChanges how many times a shard's lock table may be lost
public record Configuration(
    String name,
    Granules granules,
    List<Program> programs,
    List<Want> accesses,
    List<Integer> owners,
    long[] meets,
    Rules rules,
    boolean endless,
    int leaderChanges,
    boolean checksTerms) {

  /// A set of accesses must fit in a `long`.
  private static final int ACCESSES_MAX = 64;

  public int transactions() {
    return programs.size();
  }

  /// Returns whether ages can change during a run.
  public boolean agesChange() {
    return endless || !rules.keepsAges();
  }

  /// Returns whether any transaction can be wounded or abort.
  public boolean wounds() {
    for (Program program : programs) {
      for (Place place : program.places()) {
        if (place.action() instanceof Action.Request request && mayWound(request)) {
          return true;
        }
      }
    }
    return leaderChanges > 0;
  }

  /// Returns whether a transaction at this place has committed.
  public boolean hasCommitted(int transaction, int place) {
    return programs.get(transaction).hasCommitted(place);
  }

  private boolean mayWound(Action.Request request) {
    return rules.decide(request.inOrder(), true) != WaitRules.Decision.WAIT
        || rules.decide(request.inOrder(), false) != WaitRules.Decision.WAIT;
  }

  /// Returns whether two modes are incompatible under the engine's rules.
  public static boolean clash(@Nullable LockMode one, @Nullable LockMode other) {
    return one != null && other != null && !one.admits(other) && !other.admits(one);
  }

  /// Starts building a configuration.
  public static Builder named(String name) {
    return new Builder(name);
  }

  /// Builds a configuration.
  public static final class Builder {
    private final String name;
    private final List<List<Kind>> transactions = new ArrayList<>();
    private final List<Want> accesses = new ArrayList<>();
    private final List<Integer> owners = new ArrayList<>();
    private LockPlan.Limits limits = LockPlan.Limits.DEFAULT;
    private Rules rules = Rules.ENGINE;
    private Function<String, Integer> shardOf = _ -> 0;
    private int shards = 1;
    private boolean endless;
    private int leaderChanges;
    private boolean checksTerms = true;

    /// One alternative behaviour of a transaction.
    private record Kind(List<Want> wants, List<Integer> accesses, Way way) {}

    /// A locking strategy. Creates the script of a transaction's first attempt.
    public interface Way {
      Script script(Wanted wanted);
    }

    private Builder(String name) {
      this.name = name;
    }

    /// Adds a transaction that declares its accesses in advance.
    public Builder planned(String... wants) {
      return transaction(Ways::planned, wants);
    }

    /// Adds a transaction that discovers its accesses as it runs.
    public Builder discovered(String... wants) {
      return transaction(Ways::discovered, wants);
    }

    /// Adds a transaction with a custom locking strategy.
    public Builder transaction(Way way, String... wants) {
      transactions.add(List.of(kind(way, transactions.size(), wants)));
      return this;
    }

    /// Adds a transaction that nondeterministically picks one access list, either planned or
    /// discovered.
    public Builder anyOf(List<String[]> kinds) {
      List<Kind> all = new ArrayList<>();
      for (String[] wants : kinds) {
        Kind planned = kind(Ways::planned, transactions.size(), wants);
        all.add(planned);
        all.add(new Kind(planned.wants(), planned.accesses(), Ways::discovered));
      }
      transactions.add(all);
      return this;
    }

    private Kind kind(Way way, int transaction, String... texts) {
      List<Want> wants = new ArrayList<>();
      List<Integer> numbers = new ArrayList<>();
      for (String text : texts) {
        Want want = Want.of(text);
        wants.add(want);
        numbers.add(access(transaction, want));
      }
      return new Kind(wants, numbers, way);
    }

    private int access(int transaction, Want want) {
      for (int i = 0; i < accesses.size(); i++) {
        if (owners.get(i) == transaction && accesses.get(i).toString().equals(want.toString())) {
          return i;
        }
      }
      accesses.add(want);
      owners.add(transaction);
      return accesses.size() - 1;
    }

    public Builder limits(LockPlan.Limits limits) {
      this.limits = limits;
      return this;
    }

    public Builder rules(UnaryOperator<Rules> change) {
      this.rules = change.apply(rules);
      return this;
    }

    /// Follows each finished transaction with a new one, indefinitely.
    public Builder endless() {
      this.endless = true;
      return this;
    }

    /// Sets the number of shards. The last character of a document id selects its shard.
    public Builder shards(int count) {
      this.shards = count;
      this.shardOf = id -> Character.digit(id.charAt(id.length() - 1), 10) % count;
      return this;
    }

    /// Sets the maximum number of leader changes. Each one discards a shard's lock table.
    public Builder leaderChanges(int most) {
      this.leaderChanges = most;
      return this;
    }

    public Builder withoutTerms() {
      this.checksTerms = false;
      return this;
    }

    public Configuration build() {
      TreeSet<Granules.Sited> all = new TreeSet<>();
      for (Want want : accesses) {
        for (int shard : shardsOf(want)) {
          for (LockPlan.Lock lock : LockPlan.of(want.request()).locks()) {
            all.add(new Granules.Sited(shard, lock.granule()));
          }
        }
      }
      Granules granules = new Granules(all);
      List<Program> programs = new ArrayList<>();
      for (List<Kind> kinds : transactions) {
        List<Script> scripts = new ArrayList<>();
        for (Kind kind : kinds) {
          scripts.add(
              kind.way()
                  .script(
                      new Wanted(kind.wants(), kind.accesses(), granules, this::shardsOf, limits)));
        }
        programs.add(Program.of(scripts, granules, endless, leaderChanges > 0));
      }
      return new Configuration(
          name,
          granules,
          programs,
          List.copyOf(accesses),
          List.copyOf(owners),
          meets(),
          rules,
          endless,
          leaderChanges,
          checksTerms);
    }

    private List<Integer> shardsOf(Want want) {
      String document = want.document();
      if (document != null) {
        return List.of(shardOf.apply(document));
      }
      List<Integer> every = new ArrayList<>();
      for (int i = 0; i < shards; i++) {
        every.add(i);
      }
      return every;
    }

    private long[] meets() {
      if (accesses.size() > ACCESSES_MAX) {
        throw new IllegalStateException("more than " + ACCESSES_MAX + " accesses");
      }
      long[] meets = new long[accesses.size()];
      for (int i = 0; i < meets.length; i++) {
        for (int j = 0; j < meets.length; j++) {
          if (!owners.get(i).equals(owners.get(j)) && accesses.get(i).meets(accesses.get(j))) {
            meets[i] |= 1L << j;
          }
        }
      }
      return meets;
    }
  }

  /// A transaction's accesses, with the context that a locking strategy needs to turn them into
  /// steps.
  ///
  /// @param shardsOf the shards on which an access needs locks
  public record Wanted(
      List<Want> wants,
      List<Integer> accesses,
      Granules granules,
      Function<Want, List<Integer>> shardsOf,
      LockPlan.Limits limits) {

    /// Returns the bit set that contains only this access.
    public long access(int want) {
      return 1L << accesses.get(want);
    }

    /// The number of a granule.
    public int number(int shard, Granule granule) {
      return granules.number(shard, granule);
    }
  }
}
