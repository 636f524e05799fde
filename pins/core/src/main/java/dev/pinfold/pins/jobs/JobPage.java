package dev.pinfold.pins.jobs;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.background.Listing;
import dev.pinfold.pins.background.StoreFailures;
import dev.pinfold.pins.background.Walk;
import dev.pinfold.pins.requests.ExistingRequests;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.RequestSearch;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.pins.service.Withdrawal;
import dev.pinfold.pins.states.StateSearch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Processes the next page of a job. Processing a page is idempotent.
final class JobPage {

  static final Set<PlacementStatus> FAILED =
      Set.of(PlacementStatus.FAILED, PlacementStatus.UNPIN_FAILED);

  private static final int PINS = 200;
  private static final int REFUSALS_MAX = 10;

  private final Services services;
  private final Job job;
  private final Order order;
  private final List<Job.Refusal> refusals;
  private long done;
  private long skipped;
  private long refused;

  JobPage(Services services, Job job, Order order) {
    this.services = services;
    this.job = job;
    this.order = order;
    this.refusals = new ArrayList<>(job.progress().refusals());
    this.done = job.progress().done();
    this.skipped = job.progress().skipped();
    this.refused = job.progress().refused();
  }

  /// Returns the progress behind the page.
  ///
  /// @throws ProblemException why some of it may not be done
  Job.Progress run() {
    String cursor = job.progress().cursor();
    String next =
        switch (order.selection()) {
          case Order.Matching matching -> matching(matching, cursor);
          case Order.Chosen chosen -> slice(chosen.ids(), cursor, this::chosen);
          case Order.Added added -> slice(added.pins(), cursor, some -> add(added.owner(), some));
          case Order.Failing failing -> failing(failing.peer(), cursor);
        };
    return new Job.Progress(done, skipped, refused, refusals, next);
  }

  private @Nullable String matching(Order.Matching matching, @Nullable String cursor) {
    RequestId behind = cursor == null ? null : RequestId.parse(cursor).orElseThrow();
    RequestSearch.Page page =
        new StateSearch(services).list(matching.query(), matching.state(), PINS, behind);
    long left = Objects.requireNonNullElse(matching.confirmed(), Long.MAX_VALUE) - done - refused;
    List<PinRequest> counted = new ArrayList<>();
    for (PinRequest request : page.requests()) {
      // Not by the query: it goes by the times of ids, which may run ahead of the clock.
      if (request.created().isAfter(matching.asOf())
          || !order.includes(request)
          || counted.size() >= left) {
        skip(
            request.cid(),
            ErrorCodes.SELECTION_CHANGED,
            "the pin was not among those that were counted");
      } else {
        counted.add(request);
      }
    }
    touch(counted);
    return page.next() == null || counted.size() >= left ? null : page.next().toString();
  }

  private static <T> @Nullable String slice(
      List<T> all, @Nullable String cursor, Consumer<List<T>> work) {
    int from = cursor == null ? 0 : Integer.parseInt(cursor);
    int to = Math.min(all.size(), from + PINS);
    work.accept(all.subList(from, to));
    return to == all.size() ? null : Integer.toString(to);
  }

  private void chosen(List<RequestId> ids) {
    List<PinRequest> there =
        ids.stream()
            .map(services.store()::request)
            .filter(Objects::nonNull)
            .filter(order::includes)
            .toList();
    skipped += ids.size() - there.size();
    touch(there);
  }

  private void add(int owner, List<Order.Named> pins) {
    PinSpec spec = order.edit().apply(PinSpec.DEFAULT);
    List<@Nullable Pin> stored =
        PinBatches.abridged(services.store(), pins.stream().map(Order.Named::cid).toList());
    List<Order.Named> absent = new ArrayList<>();
    for (int i = 0; i < pins.size(); i++) {
      if (ExistingRequests.cover(services.store(), owner, stored.get(i), spec)) {
        skipExisting(pins.get(i).cid());
      } else {
        absent.add(pins.get(i));
      }
    }
    List<Wish> wishes =
        absent.stream()
            .map(pin ->
                new Wish(
                    pin.cid(),
                    pin.name().isEmpty() ? spec : spec.toBuilder().name(pin.name()).build(),
                    true,
                    null,
                    0L))
            .toList();
    as(owner, wishes.stream().map(Wish::cid).toList(), her -> services.pins().want(her, wishes));
  }

  private @Nullable String failing(@Nullable String peer, @Nullable String cursor) {
    PinStore store = services.store();
    Walk<Pin> walk =
        new Walk<>(store, Listing.unsettled(store, peer, FAILED), PINS, services.clock())
            .resume(Objects.requireNonNullElse(cursor, ""));
    long left = Math.max(0, job.total() - job.progress().seen());
    List<Cid> cids = walk.next().stream().limit(left).map(Pin::cid).toList();
    count(cids, services.pins().recover(cids, peer));
    // What fails again comes back to this list.
    return cids.size() >= left || walk.hasEnded() ? null : walk.position();
  }

  private void touch(List<PinRequest> requests) {
    List<PinRequest> unchanged = new ArrayList<>();
    for (PinRequest request : requests) {
      if (hasConflict(request)) {
        refuse(
            request.cid(), ErrorCodes.VERSION_CONFLICT, "the pin has changed since it was counted");
      } else {
        unchanged.add(request);
      }
    }
    unchanged.stream().collect(Collectors.groupingBy(PinRequest::owner)).forEach(this::touch);
  }

  /// A change that has no effect overwrites nothing. That includes a page that is repeated.
  private boolean hasConflict(PinRequest request) {
    return order.versionOf(request) != request.version()
        && (order.action() == Action.REMOVE
            || (order.action() == Action.CHANGE
                && !order.edit().apply(request.spec()).equals(request.spec())));
  }

  private void touch(int owner, List<PinRequest> hers) {
    PinService service = services.pins();
    List<Cid> cids = hers.stream().map(PinRequest::cid).toList();
    as(
        owner,
        cids,
        her ->
            switch (order.action()) {
              case CHANGE -> service.change(her, hers, order.edit());
              case RETRY -> service.recover(cids, null, number -> number == owner);
              case REMOVE ->
                  service.release(
                      her, hers.stream().map(one -> Withdrawal.of(one.cid(), one.id())).toList());
              case ADD ->
                  throw new IllegalArgumentException("ADD does not apply to existing requests");
            });
  }

  /// Acts for an owner. One who may not write has her pins refused, and those of others go on.
  private void as(int number, List<Cid> cids, Function<Owner, List<Outcome>> work) {
    Owner owner;
    try {
      owner = services.owners().require(number);
      owner.checkMayWrite();
    } catch (ProblemException e) {
      count(cids, Collections.nCopies(cids.size(), new Outcome.Refused(e.problem())));
      return;
    }
    count(cids, work.apply(owner));
  }

  private void count(List<Cid> cids, List<Outcome> outcomes) {
    String needless =
        order.action() == Action.ADD ? ErrorCodes.VERSION_CONFLICT : ErrorCodes.NOT_PINNED;
    for (int i = 0; i < cids.size(); i++) {
      if (!(outcomes.get(i) instanceof Outcome.Refused(Problem problem))
          || StoreFailures.isRetryable(problem)) {
        outcomes.get(i).orThrow();
        done++;
      } else if (problem.code().equals(needless) && order.action() == Action.ADD) {
        skipExisting(cids.get(i));
      } else if (problem.code().equals(needless)) {
        skip(cids.get(i), ErrorCodes.NOT_PINNED, "the pin no longer exists");
      } else {
        refuse(cids.get(i), problem.code(), problem.message());
      }
    }
  }

  private void refuse(Cid cid, String code, String reason) {
    if (refused++ < REFUSALS_MAX) {
      refusals.add(new Job.Refusal(cid, code, reason));
    }
  }

  private void skipExisting(Cid cid) {
    skip(cid, ErrorCodes.PINNED_ALREADY, "the owner has already pinned the CID");
  }

  private void skip(Cid cid, String code, String reason) {
    if (skipped++ < REFUSALS_MAX) {
      refusals.add(new Job.Refusal(cid, code, reason));
    }
  }
}
