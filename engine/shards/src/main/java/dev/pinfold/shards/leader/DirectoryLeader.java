package dev.pinfold.shards.leader;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.Leadership;
import dev.pinfold.replication.Member;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.MapUpdate;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.map.RegionRules;
import dev.pinfold.shards.map.Rules;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.map.Transfer;
import dev.pinfold.shards.plan.LeaderBalance;
import dev.pinfold.shards.plan.Plan;
import dev.pinfold.shards.plan.Planner;
import dev.pinfold.shards.plan.RegionOverview;
import dev.pinfold.shards.wire.Caller;
import dev.pinfold.shards.wire.OutdatedNodes;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import dev.pinfold.shards.wire.RetryableErrors;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The leader of the directory. It applies events to the shard map, receives node heartbeats, and
/// starts the steps that the planner proposes.
public final class DirectoryLeader implements Leader {
  private static final System.Logger LOG = System.getLogger(DirectoryLeader.class.getName());

  /// How long a heartbeat waits for a map update before it gets its response.
  private static final Duration BEAT = Duration.ofSeconds(1);

  /// A transfer is rolled back if its source stays fenced for longer than this.
  private static final Duration FENCE_MAX = Duration.ofSeconds(10);

  /// The minimum interval between automatic plans. The interval is also at least `PLAN_SHARE` times
  /// the duration of the last plan, up to five times this value.
  private static final Duration PLAN_PAUSE = Duration.ofSeconds(1);
  private static final int PLAN_SHARE = 20;

  /// The interval between plans to balance the leaders. It is longer than the time after which a
  /// stopped node counts as down.
  private static final Duration LEADER_PAUSE = Duration.ofSeconds(6);

  private final String self;
  private final Steering steering;
  private final Supplier<List<String>> seeds;
  private final Leadership leadership;
  private final MapStore store;
  private final BackgroundTasks tasks;
  private final ShardMap map = new ShardMap();
  private final NodeTracker tracker = new NodeTracker();

  /// Held while the map is updated or a plan is made from it.
  private final Object amending = new Object();

  /// When each open transfer was first seen fenced, by transfer id.
  private final Map<Long, Long> fenced = new HashMap<>();

  private volatile Map<String, String> alerts = Map.of();
  private long nextPlan = System.nanoTime();

  /// The leadership transfers to request in the next heartbeat response, by node.
  private final Map<String, Map<Integer, String>> successors = new ConcurrentHashMap<>();

  private List<LeaderBalance.Move> lastMoves = List.of();
  private long nextMoves = System.nanoTime();

  /// Loads the shard map and starts the background tasks.
  ///
  /// @param self the name of this node
  /// @param known this node's copy of the map
  /// @param seeds supplies the addresses of the initial nodes, or none while they are unknown
  /// @throws ProblemException `directory_lost`
  public DirectoryLeader(
      String self,
      ShardMap known,
      Steering steering,
      Supplier<List<String>> seeds,
      Member member,
      Leadership leadership) {
    this.self = self;
    this.steering = steering;
    this.seeds = seeds;
    this.leadership = leadership;
    this.store = new MapStore(leadership.database());
    this.tasks = new BackgroundTasks("shard directory", leadership);
    MapUpdate stored = store.load();
    if (stored == null && known.epoch() > 1) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CORRUPT,
              ErrorCodes.DIRECTORY_LOST,
              "all replicas of the shard directory have lost their data: restore a backup into a new cluster"));
    }
    if (stored == null) {
      stored = known.whole();
      store.save(stored);
    }
    map.apply(stored);
    Membership membership = new Membership(member, map, this::amend, Runnable::run);
    tasks.start(
        "replicas",
        () -> {
          membership.follow(Objects.requireNonNull(map.shard(Shard.DIRECTORY)));
          return false;
        });
    tasks.start("plans", this::steer);
    tasks.follow(map);
  }

  private void amend(Event event) {
    synchronized (amending) {
      commit(Rules.amend(map, event, System.currentTimeMillis()));
    }
  }

  private void commit(@Nullable MapUpdate update) {
    if (update != null) {
      store.save(update);
      map.apply(update);
    }
  }

  private RegionRules regionRules() {
    return new RegionRules(map, steering.policy().copies());
  }

  private boolean changeRegions(Request.ChangeRegions change) {
    synchronized (amending) {
      MapUpdate update =
          switch (change) {
            case Request.AddHome add -> regionRules().add(add.name(), add.region());
            case Request.AdoptHomes adopt -> regionRules().adopt(adopt.homes());
            case Request.MoveHome move -> regionRules().move(move.name(), move.region());
            case Request.SetShares set -> regionRules().share(set.shares());
          };
      commit(update);
      return true;
    }
  }

  @Override
  public void answer(Request request, Caller caller) {
    caller.reply(
        request instanceof Request.Heartbeat beat
            ? hear(beat)
            : leadership.use(_ -> answer(request)));
  }

  private Object answer(Request request) {
    return switch (request) {
      case Request.Propose propose -> {
        if (propose.event() instanceof Event.Join join && propose.knowsHomes() == null) {
          throw OutdatedNodes.rejection(join.node().name());
        }
        if (propose.event() != null) {
          amend(propose.event());
        }
        yield new Reply.Amended(map.since(propose.since()), true);
      }
      case Request.ChangeRegions change -> changeRegions(change);
      case Request.SurveyRegions _ -> {
        synchronized (amending) {
          yield RegionOverview.of(map, tracker.loads(), tracker::lacksLeader);
        }
      }
      case Request.Survey survey -> tracker.overview(map, self, steering, survey);
      case Request.MakePlan make -> {
        tasks.await(tracker::isComplete, LeaderContext.TIMEOUT);
        yield plan(EnumSet.allOf(Plan.Reason.class), make.begin());
      }
      case Request.Divide divide -> divide(divide);
      default ->
          throw new IllegalArgumentException(request.getClass() + " is not a directory request");
    };
  }

  private Reply.HeartbeatAck hear(Request.Heartbeat beat) {
    if (beat.knowsHomes() == null) {
      throw OutdatedNodes.rejection(beat.node());
    }
    tracker.note(beat);
    try {
      map.awaitAfter(beat.since(), BEAT);
    } catch (InterruptedException _) {
      throw RetryableErrors.cancelled();
    }
    return new Reply.HeartbeatAck(
        map.since(beat.since()), tracker.pressures(), alerts, successors.remove(beat.node()));
  }

  private Planner planner() {
    return new Planner(map, tracker.loads(), steering.policy(), System.currentTimeMillis());
  }

  private Plan plan(Set<Plan.Reason> reasons, boolean begin) {
    synchronized (amending) {
      Plan plan = planner().plan(reasons);
      if (begin) {
        plan.steps().forEach(this::begin);
      }
      return plan;
    }
  }

  private void begin(Plan.Step step) {
    LOG.log(
        System.Logger.Level.INFO,
        "shard "
            + step.shard()
            + ": "
            + step.text()
            + " ("
            + step.reason().name().toLowerCase(Locale.ROOT)
            + ")");
    amend(step.event());
  }

  private Plan divide(Request.Divide divide) {
    synchronized (amending) {
      Shard shard = map.shard(divide.shard());
      if (shard == null || shard.id() == Shard.DIRECTORY) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.NOT_FOUND,
                ErrorCodes.SHARD_NOT_FOUND,
                "document shard " + divide.shard() + " does not exist"));
      }
      Plan.Step step = planner().split(shard, divide.tier());
      begin(step);
      return new Plan(List.of(step), List.of());
    }
  }

  private boolean steer() {
    undoLongFences();
    if (System.nanoTime() - nextPlan < 0) {
      return false;
    }
    long start = System.nanoTime();
    try {
      tracker.trim(map);
      watchNodes();
      alerts = tracker.alerts(map, steering);
      if (map.header().lastShard() == 0) {
        beginCluster();
      } else if (tracker.isComplete()) {
        rebalance();
      }
    } finally {
      nextPlan =
          System.nanoTime()
              + Math.clamp(
                  PLAN_SHARE * (System.nanoTime() - start),
                  PLAN_PAUSE.toNanos(),
                  5 * PLAN_PAUSE.toNanos());
    }
    return false;
  }

  /// Without automatic balancing, only homes and the replicas of draining and lost nodes are
  /// moved.
  private void rebalance() {
    synchronized (amending) {
      commit(regionRules().markReady());
    }
    if (steering.balances()) {
      plan(EnumSet.allOf(Plan.Reason.class), true);
      balanceLeaders();
      return;
    }
    Set<Plan.Reason> reasons = EnumSet.noneOf(Plan.Reason.class);
    if (map.nodes().stream().anyMatch(Node::lost)) {
      reasons.add(Plan.Reason.REPAIR);
    }
    if (!map.nodes().stream().allMatch(Node::isUsable)) {
      reasons.add(Plan.Reason.DRAIN);
    }
    if (!map.regions().homes().isEmpty()) {
      reasons.add(Plan.Reason.ORDER);
    }
    if (!reasons.isEmpty()) {
      plan(reasons, true);
    }
  }

  /// Requests the transfers that two plans in a row contain. A node that gives up its leaderships
  /// to shut down is in only the first of them.
  private void balanceLeaders() {
    if (System.nanoTime() - nextMoves < 0) {
      return;
    }
    nextMoves = System.nanoTime() + LEADER_PAUSE.toNanos();
    List<LeaderBalance.Move> moves = LeaderBalance.plan(map, tracker.healthyLeaders(map));
    successors.clear();
    moves.stream()
        .filter(Set.copyOf(lastMoves)::contains)
        .forEach(move -> successors.put(move.from(), Map.of(move.shard(), move.to())));
    lastMoves = moves;
  }

  private void undoLongFences() {
    List<Long> now =
        map.transfers().stream()
            .filter(transfer -> transfer.step() == Transfer.Step.FENCED)
            .map(Transfer::id)
            .toList();
    fenced.keySet().retainAll(Set.copyOf(now));
    for (long id : now) {
      if (System.nanoTime() - fenced.computeIfAbsent(id, _ -> System.nanoTime())
          > FENCE_MAX.toNanos()) {
        LOG.log(
            System.Logger.Level.WARNING,
            "rolling back transfer " + id + ": its source shard has been fenced for too long");
        amend(new Event.Undo(id));
      }
    }
  }

  private void watchNodes() {
    for (Node node : map.nodes()) {
      if (node.draining() && tracker.isSilent(node.name()) && map.shardsOn(node.name()).isEmpty()) {
        amend(new Event.Forget(node.name()));
      } else if (node.lost()
          ? tracker.isUp(node.name())
          : tracker.silence(node.name()).compareTo(steering.lostAfter()) > 0) {
        amend(new Event.SetLost(node.name(), !node.lost()));
      }
    }
  }

  /// Bootstraps the cluster once all initial nodes have joined: first replicates the directory,
  /// then creates the initial shards.
  private void beginCluster() {
    List<String> initial = seeds.get();
    if (!initial.isEmpty()
        && map.nodes().stream()
            .map(Node::address)
            .collect(Collectors.toSet())
            .containsAll(initial)) {
      synchronized (amending) {
        if (plan(EnumSet.of(Plan.Reason.REPAIR), true).steps().isEmpty()
            && !Objects.requireNonNull(map.shard(Shard.DIRECTORY)).isMoving()) {
          amend(planner().begin(steering.initial(), steering.tier()));
        }
      }
    }
  }

  /// Does nothing: events are idempotent, so senders can retry them on the next leader.
  @Override
  public void retire() {}

  @Override
  public boolean hasEnded() {
    return leadership.hasEnded();
  }

  @Override
  public void close() {
    tasks.close();
  }
}
