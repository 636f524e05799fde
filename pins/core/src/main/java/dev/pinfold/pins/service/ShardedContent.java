package dev.pinfold.pins.service;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinType;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.RequestQuery.NameMatch;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.requests.ShardChains;
import dev.pinfold.pins.work.PinWriter;
import java.lang.System.Logger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Unpins content that IPFS Cluster has sharded. Such content consists of a meta pin on its root,
/// which refers to a cluster DAG pin, and of the shard pins that this DAG lists.
///
/// The writes are ordered so that the client's retry completes an interrupted removal. All shards
/// are marked first, because [ShardChains] cannot identify an incomplete chain. Then the shards are
/// removed, then the cluster DAG, and the root last.
///
/// Thread-safe.
final class ShardedContent {

  private static final Logger LOG = System.getLogger(ShardedContent.class.getName());

  /// The prefix of the tag that marks a shard for removal. The cluster DAG's CID follows it.
  private static final String MARK = "pinfold.unpinning:";

  private static final int PAGE = 200;

  private final PinWriter writer;
  private final BiFunction<Owner, List<Withdrawal>, List<Outcome>> releaseExactly;
  private final PinStore store;

  ShardedContent(
      PinWriter writer,
      PinStore store,
      BiFunction<Owner, List<Withdrawal>, List<Outcome>> releaseExactly) {
    this.writer = writer;
    this.releaseExactly = releaseExactly;
    this.store = store;
  }

  /// Rejects an update or a replacement of any part of sharded content.
  static void checkReplaceable(PinSpec spec) {
    if (spec.type() != PinType.DATA) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.SHARDED_PIN_NOT_UPDATABLE,
              "this pin type cannot be updated"));
    }
  }

  /// Removes requests, and the parts of the sharded content whose roots they pin.
  ///
  /// @return an outcome for each withdrawal, in order
  List<Outcome> release(Owner owner, List<Withdrawal> withdrawals) {
    List<@Nullable Pin> pins =
        PinBatches.abridged(store, withdrawals.stream().map(Withdrawal::cid).toList());
    Map<Integer, Outcome> rejected = new HashMap<>();
    Set<Cid> dags = new HashSet<>();
    List<Withdrawal> accepted = new ArrayList<>(withdrawals.size());
    for (int i = 0; i < withdrawals.size(); i++) {
      Withdrawal withdrawal = withdrawals.get(i);
      PinSpec spec = shardedSpec(owner, withdrawal, pins.get(i));
      if (spec != null && spec.type() != PinType.META && withdrawal.id() == null) {
        rejected.put(i, new Outcome.Refused(partOfContent(spec.type())));
        continue;
      }
      Cid dag = spec != null && spec.type() == PinType.META ? spec.reference() : null;
      if (dag != null) {
        dags.add(dag);
      }
      accepted.add(withdrawal);
    }
    if (!dags.isEmpty()) {
      releaseParts(owner, dags, Set.copyOf(accepted.stream().map(Withdrawal::cid).toList()));
    }
    Iterator<Outcome> released = releaseExactly.apply(owner, accepted).iterator();
    List<Outcome> outcomes = new ArrayList<>(withdrawals.size());
    for (int i = 0; i < withdrawals.size(); i++) {
      outcomes.add(Objects.requireNonNullElseGet(rejected.get(i), released::next));
    }
    return outcomes;
  }

  private static Problem partOfContent(PinType type) {
    String part = type == PinType.SHARD ? "shard" : "Cluster DAG";
    return Problem.of(
        Problem.Kind.CONFLICT,
        ErrorCodes.PART_OF_SHARDED_PIN,
        "cannot unpin a " + part + " directly. Unpin content root CID instead");
  }

  /// Returns the spec of the request that a withdrawal will remove, if it is part of sharded
  /// content. Otherwise returns null.
  private @Nullable PinSpec shardedSpec(Owner owner, Withdrawal withdrawal, @Nullable Pin pin) {
    RequestRef ref = pin == null ? null : find(owner, withdrawal, pin);
    // Parts are imported, so their requests are keyed.
    if (pin == null
        || ref == null
        || !ref.keyed()
        || (ref.id().equals(pin.lead()) && pin.spec().type() == PinType.DATA)) {
      return null;
    }
    PinRequest request = store.request(ref.id());
    Long expected = withdrawal.expectedVersion();
    Operation operation = withdrawal.operation();
    return request == null
            || request.spec().type() == PinType.DATA
            || (expected != null && expected != request.version())
            || (operation != null && store.outcomeOf(operation) != null)
        ? null
        : request.spec();
  }

  private static @Nullable RequestRef find(Owner owner, Withdrawal withdrawal, Pin pin) {
    for (RequestRef ref : pin.requests().ofOwner(owner.number())) {
      if (withdrawal.id() == null ? ref.keyed() : ref.id().equals(withdrawal.id())) {
        return ref;
      }
    }
    return null;
  }

  /// Removes cluster DAGs and their shards.
  ///
  /// @param skipped the CIDs that the caller removes itself
  /// @throws ProblemException if a write fails; the roots must then be kept
  private void releaseParts(Owner owner, Set<Cid> dags, Set<Cid> skipped) {
    ShardChains chains = new ShardChains();
    RequestQuery all = RequestQuery.of(owner.number());
    forEachShard(
        all.withName(new NameMatch(ShardChains.INFIX, NameMatch.Kind.PART, false)), chains::add);
    Map<Cid, List<Cid>> shards = chains.exclusiveTo(dags);
    shards.forEach((dag, cids) -> pages(cids, page -> mark(owner, page, MARK + dag)));
    for (Cid dag : dags) {
      List<Cid> parts = new ArrayList<>();
      forEachShard(all.withTags(Set.of(MARK + dag)), shard -> parts.add(shard.cid()));
      if (parts.isEmpty() && !shards.containsKey(dag)) {
        LOG.log(
            Logger.Level.WARNING,
            "found no complete set of shard pins for the cluster DAG "
                + dag
                + "; remove any remaining shard pins by their request IDs");
      }
      parts.removeAll(skipped);
      pages(parts, page -> releaseAll(owner, page));
      if (!skipped.contains(dag)) {
        releaseAll(owner, List.of(dag));
      }
    }
  }

  private void forEachShard(RequestQuery query, Consumer<PinRequest> action) {
    String token = null;
    do {
      PinStore.RequestPage page = store.requests(query, PAGE, token);
      page.requests().stream().filter(each -> each.spec().type() == PinType.SHARD).forEach(action);
      token = page.next();
    } while (token != null);
  }

  private static void pages(List<Cid> cids, Consumer<List<Cid>> action) {
    for (int from = 0; from < cids.size(); from += PAGE) {
      action.accept(cids.subList(from, Math.min(cids.size(), from + PAGE)));
    }
  }

  private void mark(Owner owner, List<Cid> cids, String tag) {
    List<Submission> changes = new ArrayList<>();
    forEachShard(
        RequestQuery.of(owner.number()).withCids(cids),
        shard -> {
          Set<String> tags = new HashSet<>(shard.spec().tags());
          tags.add(tag);
          changes.add(
              Submission.of(
                  new Command.Want(
                      shard.cid(),
                      shard.id(),
                      shard.keyed(),
                      shard.spec().toBuilder().tags(tags).build(),
                      shard.created(),
                      writer.lenientAllocator(),
                      shard.version())));
        });
    writer.apply(changes).forEach(Outcome::orThrow);
  }

  private void releaseAll(Owner owner, List<Cid> cids) {
    for (Outcome outcome :
        releaseExactly.apply(owner, cids.stream().map(Withdrawal::of).toList())) {
      if (!(outcome instanceof Outcome.Refused(Problem problem)
          && problem.kind() == Problem.Kind.NOT_FOUND)) {
        outcome.orThrow();
      }
    }
  }
}
