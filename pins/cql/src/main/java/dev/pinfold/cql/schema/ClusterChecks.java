package dev.pinfold.cql.schema;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.metadata.TokenMap;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.Problem.Kind;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.schema.Checked.Verdict;
import dev.pinfold.cql.session.Consistency;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.DriverCql;
import dev.pinfold.cql.session.SerialConsistency;
import dev.pinfold.cql.session.UpgradeMark;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Checks whether a cluster and keyspace can provide the store's guarantees.
public final class ClusterChecks {

  private static final String APPLY = "run \"pinfold cql apply\"";

  private static final String PARTITIONER = "Murmur3Partitioner";

  /// A way to lose acknowledged writes, which is a fault unless the operator accepts it.
  public enum Risk {
    FEW_REPLICAS,
    PERIODIC_COMMIT_LOG
  }

  private final DriverCql cql;
  private final CqlSession session;
  private final CqlConfig config;
  private final Set<Risk> accepted;
  private final Clock clock;
  private final Rights rights;

  public ClusterChecks(DriverCql cql, Set<Risk> accepted, Clock clock) {
    this.cql = cql;
    this.session = cql.session();
    this.config = cql.config();
    this.accepted = accepted;
    this.clock = clock;
    this.rights = new Rights(session, config);
  }

  /// Runs all checks. Asks each node of the local data centre a few small questions.
  public List<Checked> run() {
    // A node that has just gone may not be known to be down.
    List<Node> nodes =
        Situation.local(session).stream().filter(node -> node.getOpenConnections() > 0).toList();
    if (nodes.isEmpty()) {
      return List.of(
          Checked.fault(
              "nodes", "no node in the local data centre responds", "start the database"));
    }
    List<Checked> found = new ArrayList<>();
    Checked allowed = rights.ofTables();
    found.add(allowed);
    if (allowed.verdict() == Verdict.FAULT) {
      // The others could not read what they look at.
      return List.copyOf(found);
    }
    Situation situation = Situation.read(session, config.keyspace());
    KeyspaceState keyspace = situation.keyspace();
    if (keyspace == null) {
      return List.of(Checked.fault("keyspace", config.keyspace() + " does not exist", APPLY));
    }
    found.add(replicas(keyspace, situation.nodes(), situation.localDataCentre()));
    found.add(version(keyspace));
    found.add(scope(keyspace, situation.localDataCentre()));
    found.add(consistency(keyspace));
    found.add(durability(keyspace));
    found.add(agreement());
    found.add(partitioner());
    absent(found);
    boolean readable = true;
    Set<Engine> engines = new TreeSet<>(Comparator.comparing(Engine::toString));
    for (Node node : nodes) {
      Engine engine = Engine.of(session, node);
      engines.add(engine);
      found.add(clock(node));
      if (readable && engine.product() == Engine.Product.CASSANDRA) {
        readable = cassandraSettings(engine, node, found);
      }
    }
    found.add(engines(engines));
    if (situation.engine().hasTabletsWithoutConditions()) {
      found.add(tablets(situation.engine()));
    }
    return List.copyOf(found);
  }

  /// Runs all checks, and those of [Upkeep] if there is no fault.
  public List<Checked> runWithUpkeep() {
    List<Checked> found = new ArrayList<>(run());
    if (!hasFault(found)) {
      found.addAll(new Upkeep(cql, clock).run());
    }
    return found;
  }

  public static boolean hasFault(List<Checked> found) {
    return found.stream().anyMatch(one -> one.verdict() == Verdict.FAULT);
  }

  /// Refuses a cluster with faults.
  ///
  /// @throws ProblemException `store_unsuitable` with each fault and its remedy
  public static void require(List<Checked> found) {
    List<Checked> faults = found.stream().filter(one -> one.verdict() == Verdict.FAULT).toList();
    if (faults.isEmpty()) {
      return;
    }
    Problem problem =
        Problem.of(
            Kind.INVALID,
            ErrorCodes.STORE_UNSUITABLE,
            "The database does not meet the store's requirements.");
    for (Checked fault : faults) {
      problem = problem.with(fault.subject(), fault.found() + "; " + fault.advice());
    }
    throw new ProblemException(problem);
  }

  // ---- the keyspace

  private Checked replicas(KeyspaceState keyspace, Map<String, Integer> nodes, String local) {
    String subject = "replicas";
    Map<String, Integer> replicas = keyspace.replicas();
    if (!keyspace.strategy().equals(KeyspaceState.TOPOLOGY_STRATEGY)) {
      return Checked.fault(
          subject,
          "the replication strategy is " + keyspace.strategy(),
          "alter the keyspace to NetworkTopologyStrategy and repair it");
    }
    if (!replicas.containsKey(local)) {
      return Checked.fault(
          subject,
          "the local data centre " + local + " has no replicas; the replication is " + replicas,
          "set local-dc to a data centre with replicas");
    }
    for (Map.Entry<String, Integer> one : replicas.entrySet()) {
      int there = nodes.getOrDefault(one.getKey(), 0);
      if (there < one.getValue()) {
        return Checked.fault(
            subject,
            one.getKey() + " has " + one.getValue() + " replicas and " + there + " nodes",
            "add nodes, or lower the replication factor with \"pinfold cql apply --replication\"");
      }
    }
    if (replicas.get(local) < SchemaPlan.REPLICAS_SAFE) {
      String found = local + " has " + replicas.get(local);
      String advice =
          "raise the replication factor one step at a time to "
              + SchemaPlan.REPLICAS_SAFE
              + " with \"pinfold cql apply --replication\"";
      return accepted.contains(Risk.FEW_REPLICAS)
          ? Checked.warning(subject, found + ": for development only", advice)
          : Checked.fault(subject, found, advice);
    }
    return Checked.fine(subject, replicas.toString());
  }

  private static Checked version(KeyspaceState keyspace) {
    String subject = "schema";
    int version = keyspace.version();
    if (version > UpgradeMark.VERSION) {
      return Checked.fault(
          subject,
          "the schema has version "
              + version
              + ", but this Pinfold supports "
              + UpgradeMark.VERSION,
          "upgrade Pinfold");
    }
    return keyspace.versions().contains(SchemaVersion.CURRENT)
        ? Checked.fine(subject, "version " + version)
        : Checked.fault(
            subject,
            version == 0
                ? "some or all tables are missing"
                : "the schema has version "
                    + version
                    + ", but "
                    + SchemaVersion.CURRENT
                    + " is required",
            APPLY);
  }

  private Checked scope(KeyspaceState keyspace, String local) {
    String subject = "conditional writes";
    ConditionalScope configured = ConditionalScope.of(config, local);
    ConditionalScope noted = keyspace.scope();
    if (configured.equals(noted)) {
      return Checked.fine(subject, configured.text());
    }
    return noted == null
        ? Checked.fault(
            subject, "the serial consistency scope is not recorded in the keyspace", APPLY)
        : Checked.fault(
            subject,
            "the keyspace records " + noted + ", but this node is configured for " + configured,
            "set local-dc and serial-consistency to the recorded values, or stop all nodes and run"
                + " \"pinfold cql apply --all-nodes-stopped\"");
  }

  private static Checked durability(KeyspaceState keyspace) {
    String subject = "durable writes";
    return keyspace.isDurable()
        ? Checked.fine(subject, "on")
        : Checked.warning(subject, "off: acknowledged writes are lost if nodes are killed", APPLY);
  }

  private Checked consistency(KeyspaceState keyspace) {
    String subject = "consistency";
    if (config.serial() == SerialConsistency.SERIAL
        && config.consistency() == Consistency.LOCAL_QUORUM
        && keyspace.replicas().size() > 1) {
      return Checked.fault(
          subject,
          "LOCAL_QUORUM, but conditional writes span several data centres",
          "set consistency to EACH_QUORUM or QUORUM, or serial-consistency to LOCAL_SERIAL");
    }
    return Checked.fine(subject, config.consistency().name());
  }

  // ---- the cluster

  private Checked agreement() {
    String subject = "schema agreement";
    return Agreement.holds(session)
        ? Checked.fine(subject, "all nodes have the same schema")
        : Checked.fault(
            subject,
            "the nodes have different schemas",
            "run \"nodetool describecluster\" and restart the nodes that differ");
  }

  private Checked partitioner() {
    String subject = "partitioner";
    String name =
        session.getMetadata().getTokenMap().map(TokenMap::getPartitionerName).orElse("unknown");
    return name.endsWith(PARTITIONER)
        ? Checked.fine(subject, PARTITIONER)
        : Checked.fault(subject, name, "use a cluster with the " + PARTITIONER);
  }

  private static Checked engines(Set<Engine> engines) {
    String subject = "versions";
    String all = String.join(", ", engines.stream().map(Engine::toString).toList());
    if (!engines.stream().allMatch(Engine::isSupported)) {
      return Checked.fault(subject, all, "upgrade to Cassandra 4.1 or ScyllaDB 5.4, or newer");
    }
    return engines.size() == 1
        ? Checked.fine(subject, all)
        : Checked.warning(subject, all, "finish the upgrade: mixed versions should be temporary");
  }

  private Checked tablets(Engine engine) {
    String subject = "tablets";
    boolean has;
    try {
      has = !KeyspaceState.tablets(session, config.keyspace(), "last_token").isEmpty();
    } catch (ProblemException e) {
      return rights.missing(subject, "system.tablets", e);
    }
    return has
        ? Checked.fault(
            subject,
            engine + " does not support conditional writes on tablets",
            "recreate the keyspace with \"pinfold cql apply\", which disables tablets, or upgrade"
                + " to 2025.4")
        : Checked.fine(subject, "none");
  }

  // ---- its nodes

  /// Reports the unresponsive nodes of the local data centre.
  private void absent(List<Checked> found) {
    for (Node node : session.getMetadata().getNodes().values()) {
      if (Situation.isLocal(node) && node.getOpenConnections() == 0) {
        found.add(
            Checked.warning(
                "node " + DriverCql.address(node),
                "the node does not respond",
                "start it, or replace it if it is lost"));
      }
    }
  }

  private Checked clock(Node node) {
    String subject = "clock of " + DriverCql.address(node);
    ClockSkew skew = ClockSkew.of(session, node, clock);
    return skew.isTooLarge()
        ? Checked.fault(
            subject,
            "ahead of this node's clock by " + skew,
            "synchronize both with NTP: they may differ by at most "
                + ClockSkew.ALLOWED.toMillis()
                + " ms")
        : Checked.fine(subject, "ahead by " + skew);
  }

  /// Checks the settings of a Cassandra node.
  ///
  /// @return whether they may be read
  private boolean cassandraSettings(Engine engine, Node node, List<Checked> found) {
    String name = DriverCql.address(node);
    String paxos;
    try {
      paxos = engine.setting(session, node, "paxos_variant");
    } catch (ProblemException e) {
      found.add(rights.missing("settings", "KEYSPACE system_views", e));
      return false;
    }
    if (paxos != null && !paxos.startsWith("v2")) {
      found.add(
          Checked.warning(
              "paxos of " + name,
              "paxos_variant is " + paxos,
              "set it to v2, which needs fewer round trips and is safe during range movements"));
    }
    String sync = engine.setting(session, node, "commitlog_sync");
    if ("periodic".equals(sync)) {
      String subject = "commit log of " + name;
      String risk =
          "commitlog_sync is periodic: acknowledged pins are lost if most replicas lose power at"
              + " the same time";
      String advice = "set it to batch or group in cassandra.yaml";
      found.add(
          accepted.contains(Risk.PERIODIC_COMMIT_LOG)
              ? Checked.warning(subject, risk, advice)
              : Checked.fault(
                  subject,
                  risk,
                  advice + ", or accept the risk with cql.accept-periodic-commit-log"));
    }

    return true;
  }
}
