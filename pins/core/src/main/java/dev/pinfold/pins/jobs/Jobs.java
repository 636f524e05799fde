package dev.pinfold.pins.jobs;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.access.Actor;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.background.Lease;
import dev.pinfold.pins.background.StoreFailures;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.service.AuditEvent;
import dev.pinfold.pins.service.RequestSearch;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.state.StateJson;
import dev.pinfold.pins.states.StateSearch;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Stores bulk jobs and runs them round-robin, one page at a time. A job resumes after a restart or
/// failover, or on another server of the same store. It does not resume after a restore, because
/// the restore may have been meant to undo it. It stops when its token is revoked or expires.
///
/// Thread-safe.
public final class Jobs implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(Jobs.class.getName());

  private static final int COUNT_MAX = 100_000;
  private static final int LIST_PAGE = 1_000;

  /// Running jobs of one owner, and of all operators.
  private static final int OWN_MAX = 4;

  /// With so many running, owners can begin no more.
  private static final int RUNNING_MAX = 64;

  private static final int ENDED_MAX = 200;
  private static final int PAGE_WAIT_SECONDS = 5;
  private static final Duration LEASE = Duration.ofSeconds(15);
  private static final Duration LOOK_EVERY = Duration.ofSeconds(5);

  /// The suffix of the ID of a job's [Authority].
  private static final String TOKEN = "-token";

  /// The hash of a job's token. It has its own record, because release 1.0.0 rejects a job or an
  /// order with an unknown field.
  private record Authority(String token) {}

  private static final RecordTable<Job> JOBS = RecordTable.of(RecordKind.JOBS, Job.class);
  private static final RecordTable<Authority> AUTHORITIES =
      RecordTable.of(RecordKind.JOB_ORDERS, Authority.class);

  /// An order with an unknown field is rejected, because the field may narrow its selection.
  private static final RecordTable<Order> ORDERS =
      RecordTable.of(RecordKind.JOB_ORDERS, Order.class).withMapper(StateJson.MAPPER);

  private final Services services;
  private final Registry registry;
  private final Clock clock;
  private final String runner = UUID.randomUUID().toString();
  private final Lease<Lease.Plain> lease;

  /// Held while a page runs.
  private final Lock pages = new ReentrantLock(true);

  private final PeriodicTask task =
      new PeriodicTask("jobs", () -> round() ? Duration.ZERO : LOOK_EVERY, LOOK_EVERY);

  public Jobs(Services services) {
    this.services = services;
    this.registry = services.registry();
    this.clock = services.clock();
    this.lease = Lease.of(registry, "jobs", clock, LEASE);
  }

  /// Counts what a job would touch; of [Order.Failing] the placements, of which a pin may have
  /// several.
  public PinStore.Tally count(Order.Selection selection) {
    return switch (selection) {
      case Order.Matching matching -> count(matching, matching.query());
      case Order.Chosen chosen -> new PinStore.Tally(chosen.ids().size(), true);
      case Order.Added added -> new PinStore.Tally(added.pins().size(), true);
      case Order.Failing failing -> {
        Map<PlacementStatus, Long> counts = services.store().placementCounts(failing.peer());
        yield new PinStore.Tally(
            JobPage.FAILED.stream().mapToLong(status -> counts.getOrDefault(status, 0L)).sum(),
            true);
      }
    };
  }

  private PinStore.Tally count(Order.Matching matching, RequestQuery query) {
    return new StateSearch(services).count(query, matching.state(), COUNT_MAX);
  }

  /// Returns the versions of the requests that a filter or a list selects, by ID. Returns null for
  /// other selections, and if there are more than `max`.
  public @Nullable Map<String, Long> versions(Order.Selection selection, int max) {
    List<PinRequest> found = new ArrayList<>();
    if (selection instanceof Order.Chosen(List<RequestId> ids)) {
      ids.stream().map(services.store()::request).filter(Objects::nonNull).forEach(found::add);
    } else if (selection instanceof Order.Matching matching) {
      RequestId behind = null;
      do {
        RequestSearch.Page page =
            new StateSearch(services).list(matching.query(), matching.state(), LIST_PAGE, behind);
        found.addAll(page.requests());
        behind = page.next();
      } while (behind != null && found.size() <= max);
    } else {
      return null;
    }
    return found.size() > max
        ? null
        : found.stream()
            .collect(Collectors.toMap(one -> one.id().toString(), PinRequest::version, Math::max));
  }

  /// Returns the number of pins that a job states, which is never more than was confirmed.
  private PinStore.Tally plan(Order.Selection selection) {
    PinStore.Tally tally = count(selection);
    if (selection instanceof Order.Failing(_, Long confirmed) && confirmed != null) {
      return new PinStore.Tally(Math.min(confirmed, tally.count()), true);
    }
    if (!(selection instanceof Order.Matching matching)
        || matching.confirmed() == null
        || tally.count() <= matching.confirmed()) {
      return tally;
    }
    RequestQuery query = matching.query();
    Instant after =
        query.after() != null && query.after().isAfter(matching.asOf())
            ? query.after()
            : matching.asOf();
    long older = tally.count() - count(matching, query.withTimes(after, query.before())).count();
    if (older > matching.confirmed()) {
      throw selectionChanged(older);
    }
    return new PinStore.Tally(matching.confirmed(), true);
  }

  /// Returns the rejection of an action on more pins than its caller has confirmed.
  public static ProblemException selectionChanged(long found) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.CONFLICT,
                ErrorCodes.SELECTION_CHANGED,
                "more pins are selected than were confirmed; count them again and retry")
            .with("total", found));
  }

  /// Records a job that depends on no token.
  public Job begin(Order order, Job.Origin origin) {
    return begin(order, origin, null);
  }

  /// Puts a job on record.
  ///
  /// @param token the hash of the stored token that starts it; null for other credentials
  /// @throws ProblemException `selection_changed`, `too_many_jobs`, `too_many_owners`
  public Job begin(Order order, Job.Origin origin, @Nullable String token) {
    PinStore.Tally tally = plan(order.selection());
    Instant now = clock.instant();
    String id = "%012x%.8s".formatted(now.toEpochMilli(), UUID.randomUUID());
    Job job =
        new Job(
            id,
            order.action(),
            origin,
            tally.count(),
            tally.exact(),
            now,
            restore(),
            Job.State.RUNNING,
            Job.Progress.NONE,
            now,
            runner,
            null);
    synchronized (this) {
      makeRoom(origin.owner());
      ORDERS.put(registry, id, order);
      if (token != null) {
        AUTHORITIES.put(registry, id + TOKEN, new Authority(token));
      }
      JOBS.put(registry, id, job);
    }
    task.wake();
    return job;
  }

  private void makeRoom(int owner) {
    List<Job> all = all();
    List<Job> running = all.stream().filter(Job::isRunning).toList();
    if (running.stream().filter(job -> job.origin().owner() == owner).count() >= OWN_MAX
        || (owner != 0 && running.size() >= RUNNING_MAX)) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.TOO_MANY_JOBS,
              "too many jobs are running; wait for one to finish or stop one"));
    }
    for (Job old : all.stream().filter(job -> !job.isRunning()).skip(ENDED_MAX).toList()) {
      removeOrder(old);
      JOBS.remove(registry, old.id());
    }
  }

  private void removeOrder(Job job) {
    ORDERS.remove(registry, job.id());
    AUTHORITIES.remove(registry, job.id() + TOKEN);
  }

  private boolean hasLostToken(Job job) {
    Authority stored = AUTHORITIES.get(registry, job.id() + TOKEN);
    return stored != null && services.owners().tokens().holding(stored.token()) == null;
  }

  private String restore() {
    RestoreMark.Restore last = services.work().restoreMark().last();
    return last == null ? "" : last.id();
  }

  /// Running jobs and the last that have ended, the newest first.
  public List<Job> all() {
    List<Job> all = new ArrayList<>();
    JOBS.forEach(registry, (_, job) -> all.add(job));
    return all.reversed();
  }

  /// Stops a job after the current page. Completed changes are not rolled back.
  public Job stop(Job job) {
    // The result should include the running page, but a stalled one must not prevent the stop.
    boolean between = awaitPage();
    try {
      return update(job, now -> now.ended(Job.State.STOPPED, null, clock.instant()));
    } finally {
      if (between) {
        pages.unlock();
      }
    }
  }

  private boolean awaitPage() {
    try {
      return pages.tryLock(PAGE_WAIT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private Job update(Job job, UnaryOperator<Job> change) {
    AtomicReference<Job> before = new AtomicReference<>(job);
    Job changed =
        JOBS.update(
            registry,
            job.id(),
            old -> {
              if (old == null) {
                return null;
              }
              before.set(old);
              return change.apply(old);
            });
    if (changed == null || changed.isRunning()) {
      return Objects.requireNonNullElse(changed, job);
    }
    removeOrder(job);
    if (!changed.equals(before.get())) {
      Job.Origin origin = job.origin();
      services
          .audit()
          .add(
              AuditEvent.Kind.JOB_ENDED,
              origin.caller(),
              "job:" + job.id(),
              origin.owner() == 0 ? null : origin.caller(),
              changed.outcome());
    }
    return changed;
  }

  // ---- running

  /// Runs jobs on a thread of their own: a search may take longer than housekeeping can wait.
  public void start() {
    task.start();
  }

  /// Does a page of each job.
  ///
  /// @return whether there may be more to do at once
  public boolean round() {
    List<Job> running = all().stream().filter(Job::isRunning).toList();
    if (running.isEmpty()) {
      lease.release();
      return false;
    }
    boolean more = false;
    for (Job job : running) {
      more |=
          !task.isStopped()
              && lease.claim() != Lease.Claim.DENIED
              && PeriodicTask.attempt("the job " + job.id(), () -> stepUnlessStopped(job));
    }
    return more;
  }

  private boolean stepUnlessStopped(Job listed) {
    pages.lock();
    try {
      Job job = JOBS.get(registry, listed.id());
      return job != null && job.isRunning() && step(job);
    } finally {
      pages.unlock();
    }
  }

  private boolean step(Job job) {
    if (!job.restore().equals(restore())) {
      return fail(job, "the store was restored from a backup after the job started");
    }
    if (hasLostToken(job)) {
      String reason = "the token that started the job was revoked or has expired";
      update(job, now -> now.ended(Job.State.STOPPED, reason, clock.instant()));
      return false;
    }
    Order order = ORDERS.get(registry, job.id());
    if (order == null) {
      return fail(job, "the job's specification is missing from the store");
    }
    Job.Progress progress;
    try {
      JobPage page = new JobPage(services, job, order);
      progress = Actor.named("job:" + job.id()).call(page::run);
    } catch (ProblemException e) {
      if (StoreFailures.isRetryable(e.problem())) {
        throw e;
      }
      return fail(job, e.problem().message());
    }
    update(
        job,
        now -> {
          if (!now.progress().equals(job.progress())) {
            // Another server has taken it over meanwhile, and was quicker.
            return now;
          }
          Job further = now.with(progress, runner, clock.instant());
          return progress.cursor() == null
              ? further.ended(Job.State.DONE, null, clock.instant())
              : further;
        });
    return true;
  }

  private boolean fail(Job job, String reason) {
    update(job, now -> now.ended(Job.State.FAILED, reason, clock.instant()));
    return false;
  }

  @Override
  public void close() {
    task.finish();
    try {
      lease.release();
    } catch (ProblemException e) {
      LOG.log(System.Logger.Level.INFO, "cannot release the lease of the jobs; it will expire", e);
    }
  }
}
