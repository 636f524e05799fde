package dev.pinfold.cql.schema;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.UpgradeMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The steps that take a keyspace from its current state to the desired one. Planning changes
/// nothing.
///
/// @param steps the steps in order; empty if the keyspace is up to date
public record SchemaPlan(String keyspace, List<Step> steps) {

  /// The least number of replicas that keeps a quorum after the loss of one.
  static final int REPLICAS_SAFE = 3;

  public SchemaPlan {
    steps = List.copyOf(steps);
  }

  /// Kinds of steps.
  public enum Kind {
    KEYSPACE,
    VERSION_TABLE,
    VERSION,
    OPTIONS,
    SCOPE
  }

  /// A step.
  ///
  /// @param version of the schema after it; 0 if it changes none
  /// @param what its purpose
  /// @param statements in their order
  /// @param advice for the operator afterwards; may be empty
  public record Step(Kind kind, int version, String what, List<String> statements, String advice) {
    public Step {
      statements = List.copyOf(statements);
    }
  }

  /// @throws ProblemException the obstacle, with its remedy
  static SchemaPlan of(CqlConfig config, Wanted wanted, Situation situation) {
    if (!situation.engine().isSupported()) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.STORE_ENGINE_TOO_OLD,
                  "The database is too old: it must be Cassandra 4.1 or ScyllaDB 5.4, or newer.")
              .with("found", situation.engine().toString()));
    }
    KeyspaceState there = situation.keyspace();
    Replication replication = replication(wanted, situation);
    List<Step> steps = new ArrayList<>();
    if (there == null) {
      check(replication, wanted, situation);
      steps.add(
          new Step(
              Kind.KEYSPACE,
              0,
              "the keyspace",
              List.of(
                  "CREATE KEYSPACE IF NOT EXISTS "
                      + config.keyspace()
                      + " WITH replication = "
                      + replication.cql()
                      + " AND durable_writes = true"
                      + (situation.engine().hasTabletsWithoutConditions()
                          ? " AND tablets = {'enabled': false}"
                          : "")),
              ""));
    } else if (!there.replicas().equals(replication.byDataCentre())) {
      check(replication, wanted, situation);
      steps.add(change(config, there, replication, situation));
    }
    tables(there, situation.engine(), steps);
    options(config, there, steps);
    scope(config, wanted, situation, steps);
    return new SchemaPlan(config.keyspace(), steps);
  }

  // ---- replicas

  private static Replication replication(Wanted wanted, Situation situation) {
    KeyspaceState there = situation.keyspace();
    if (there != null && !there.strategy().equals(KeyspaceState.TOPOLOGY_STRATEGY)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.SCHEMA_STRATEGY_UNSUITABLE,
                  "The keyspace's replication strategy ignores data centres: alter it to"
                      + " NetworkTopologyStrategy and repair it, or use another keyspace.")
              .with("strategy", there.strategy()));
    }
    if (wanted.replication() != null) {
      return wanted.replication();
    }
    if (there != null) {
      return new Replication(there.replicas());
    }
    if (wanted.development()) {
      return new Replication(Map.of(situation.localDataCentre(), 1));
    }
    throw new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.SCHEMA_REPLICATION_MISSING,
                "Specify the replication factor of each data centre: three or more.")
            .with("as", "--replication " + situation.localDataCentre() + "=" + REPLICAS_SAFE)
            .with("data-centres", situation.nodes()));
  }

  private static void check(Replication replication, Wanted wanted, Situation situation) {
    replication
        .byDataCentre()
        .forEach((name, replicas) -> check(name, replicas, wanted, situation.nodes()));
    if (!replication.byDataCentre().containsKey(situation.localDataCentre())) {
      throw new ProblemException(
          unsuitable(
              ErrorCodes.SCHEMA_LOCAL_DATA_CENTRE_EMPTY,
              "The local data centre would have no replicas.",
              situation.localDataCentre(),
              0));
    }
  }

  private static void check(
      String name, int replicas, Wanted wanted, Map<String, Integer> nodesByDataCentre) {
    Integer nodes = nodesByDataCentre.get(name);
    if (nodes == null) {
      throw new ProblemException(
          unsuitable(
                  ErrorCodes.SCHEMA_DATA_CENTRE_UNKNOWN,
                  "The cluster has no data centre with this name.",
                  name,
                  replicas)
              .with("data-centres", nodesByDataCentre));
    }
    if (replicas > nodes) {
      throw new ProblemException(
          unsuitable(
                  ErrorCodes.SCHEMA_REPLICAS_TOO_MANY,
                  "The replication factor exceeds the number of nodes, so some replicas would never be written.",
                  name,
                  replicas)
              .with("nodes", nodes));
    }
    if (replicas < REPLICAS_SAFE && !wanted.development()) {
      throw new ProblemException(
          unsuitable(
              ErrorCodes.SCHEMA_REPLICAS_TOO_FEW,
              "With fewer than three replicas, losing one loses the quorum. For testing, pass"
                  + " --development.",
              name,
              replicas));
    }
  }

  private static Problem unsuitable(String code, String message, String name, int replicas) {
    return Problem.of(Problem.Kind.INVALID, code, message)
        .with("data-centre", name)
        .with("replicas", replicas);
  }

  /// Changes the number of replicas by one at a time: then each old quorum overlaps each new one,
  /// and acknowledged writes stay visible.
  private static Step change(
      CqlConfig config, KeyspaceState there, Replication wanted, Situation situation) {
    String local = situation.localDataCentre();
    Engine engine = situation.engine();
    Map<String, Integer> before = there.replicas();
    Map<String, Integer> after = wanted.byDataCentre();
    Set<String> names = new TreeSet<>(before.keySet());
    names.addAll(after.keySet());
    boolean everywhere = Wanted.asksEverywhere(config);
    List<String> advice = new ArrayList<>();
    int differences = 0;
    for (String name : names) {
      int from = before.getOrDefault(name, 0);
      int to = after.getOrDefault(name, 0);
      boolean whole = (from == 0 || to == 0) && !name.equals(local) && !everywhere;
      differences += Math.abs(to - from);
      if (Math.abs(to - from) > 1 && !whole) {
        throw jump(before, after);
      }
      if (to > from) {
        advice.add(
            from == 0
                ? engine.rebuilding(config.keyspace(), name, local)
                : "before the next change, " + engine.repairing(config.keyspace(), name));
      } else if (to < from) {
        advice.add("on each node of " + name + ": nodetool cleanup " + config.keyspace());
      }
    }
    if (everywhere && differences > 1) {
      throw jump(before, after);
    }
    return new Step(
        Kind.KEYSPACE,
        0,
        "the replication, currently " + new Replication(before),
        List.of("ALTER KEYSPACE " + config.keyspace() + " WITH replication = " + wanted.cql()),
        String.join("; ", advice));
  }

  private static ProblemException jump(Map<String, Integer> before, Map<String, Integer> after) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.SCHEMA_REPLICATION_JUMP,
                "Change the replication factor of an active data centre by one at a time, and repair"
                    + " after each change; otherwise reads may miss acknowledged writes.")
            .with("before", before)
            .with("after", after));
  }

  // ---- tables

  private static void tables(@Nullable KeyspaceState there, Engine engine, List<Step> steps) {
    if (there != null && there.version() > UpgradeMark.VERSION) {
      throw newer(there);
    }
    if (there == null || !there.hasVersionTable()) {
      steps.add(
          new Step(
              Kind.VERSION_TABLE,
              0,
              "the schema version table",
              List.of(SchemaClaims.CREATE_TABLE),
              ""));
    }
    for (SchemaVersion version : SchemaVersion.all()) {
      if (there == null || !there.versions().contains(version.number())) {
        steps.add(
            new Step(
                Kind.VERSION,
                version.number(),
                "version " + version.number() + " of the schema",
                version.statements(engine),
                ""));
      }
    }
  }

  /// Options that were others when the keyspace was made, or that somebody has changed.
  private static void options(CqlConfig config, @Nullable KeyspaceState there, List<Step> steps) {
    if (there == null) {
      return;
    }
    List<String> statements = new ArrayList<>();
    if (!there.isDurable()) {
      statements.add("ALTER KEYSPACE " + config.keyspace() + " WITH durable_writes = true");
    }
    for (String table : there.hasty()) {
      statements.add(
          "ALTER TABLE " + table + " WITH gc_grace_seconds = " + SchemaVersion.GRACE_SECONDS);
    }
    if (!statements.isEmpty()) {
      steps.add(
          new Step(Kind.OPTIONS, 0, "options of the keyspace and its tables", statements, ""));
    }
  }

  /// The steps for somebody who executes the statements by hand, one after the other: with the
  /// keyspace that they are about, and the notes that [Schema] makes of what it has done.
  public List<Step> byHand() {
    List<Step> all = new ArrayList<>();
    boolean named = false;
    for (Step step : steps) {
      List<String> statements = new ArrayList<>();
      if (!named && step.kind() != Kind.KEYSPACE) {
        statements.add("USE " + keyspace);
        named = true;
      }
      statements.addAll(step.statements());
      if (step.kind() == Kind.VERSION) {
        statements.add(SchemaClaims.noting(step.version()));
      }
      all.add(new Step(step.kind(), step.version(), step.what(), statements, step.advice()));
    }
    return all;
  }

  static ProblemException newer(KeyspaceState there) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.CONFLICT,
                ErrorCodes.SCHEMA_NEWER,
                "The schema was created by a newer version of Pinfold: upgrade this installation.")
            .with("found", there.version())
            .with("known", UpgradeMark.VERSION));
  }

  private static void scope(
      CqlConfig config, Wanted wanted, Situation situation, List<Step> steps) {
    ConditionalScope scope = ConditionalScope.of(config, situation.localDataCentre());
    ConditionalScope noted = situation.keyspace() == null ? null : situation.keyspace().scope();
    if (scope.equals(noted)) {
      return;
    }
    if (noted != null && !wanted.changeScope()) {
      throw scopeDiffers(noted, scope);
    }
    steps.add(
        new Step(
            Kind.SCOPE,
            0,
            "the serial consistency scope" + (noted == null ? "" : ", currently " + noted),
            List.of(noted == null ? scope.insertion() : scope.change(noted)),
            ""));
  }

  static ProblemException scopeDiffers(ConditionalScope noted, ConditionalScope configured) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.CONFLICT,
                ErrorCodes.STORE_SCOPE_DIFFERS,
                "All nodes on a keyspace must use the same serial consistency scope: set local-dc and"
                    + " serial-consistency to the recorded values, or stop all nodes and run"
                    + " \"pinfold cql apply --all-nodes-stopped\".")
            .with("noted", Objects.requireNonNull(noted).text())
            .with("configured", configured.text()));
  }
}
