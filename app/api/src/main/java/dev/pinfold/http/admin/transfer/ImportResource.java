package dev.pinfold.http.admin.transfer;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.ItemSource;
import dev.pinfold.http.WhenEmpty;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Ndjson;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.exchange.ClusterLine;
import dev.pinfold.http.exchange.PinLists;
import dev.pinfold.http.limit.FairShareLimiter;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.PinService;
import java.io.InputStream;
import java.time.Clock;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Serves `POST /v1/import`, which imports pin lists.
public final class ImportResource {

  private static final int AT_ONCE_MAX = 2;
  private static final int REPLICATION_MAX = 10_000;
  private static final int ALLOCATIONS_MAX = 1_000;
  private static final Set<String> ENCODINGS = Set.of("identity", "gzip", "x-gzip");

  private final PinService service;
  private final PinStore store;
  private final Registry registry;
  private final Owners owners;
  private final @Nullable String defaultOwner;
  private final Clock clock;
  private final Audit audit;
  /// Leaves room for another caller, whom stalled imports must not block.
  private final FairShareLimiter running = new FairShareLimiter(2L * AT_ONCE_MAX - 1);

  /// @param defaultOwner the owner to use if the query names no owner; null to require one
  public ImportResource(
      PinService service,
      PinStore store,
      Registry registry,
      Owners owners,
      @Nullable String defaultOwner,
      Clock clock,
      Audit audit) {
    this.service = service;
    this.store = store;
    this.registry = registry;
    this.owners = owners;
    this.defaultOwner = defaultOwner;
    this.clock = clock;
    this.audit = audit;
  }

  public void run(Exchange exchange) {
    Parameters parameters =
        Parameters.of(
            exchange,
            "owner",
            "replication-min",
            "replication-max",
            "allocations",
            "skip",
            "name-from",
            "dry-run",
            "summary");
    boolean summary = parameters.flag("summary");
    boolean dryRun = parameters.flag("dry-run");
    Owner owner = owner(parameters, dryRun);
    if (owner != null) {
      owner.checkMayWrite();
    }
    ClusterLine.Overrides overrides =
        new ClusterLine.Overrides(
            (int) parameters.number("replication-min", 0, -1, REPLICATION_MAX),
            (int) parameters.number("replication-max", 0, -1, REPLICATION_MAX),
            parameters.list("allocations", ALLOCATIONS_MAX));
    long skip = parameters.number("skip", 0, 0, Long.MAX_VALUE);
    String nameFrom = parameters.text("name-from");
    checkEncoding(exchange);
    String caller = exchange.principal().owner();
    if (!running.take(caller, 1)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.BUSY,
                  ErrorCodes.TOO_MANY_IMPORTS,
                  "Too many imports are running. Retry when one has finished.")
              .with("allowed", AT_ONCE_MAX));
    }
    try {
      InputStream body = exchange.body();
      exchange.cancelOnDisconnect();
      PinLists lists =
          new PinLists(body, new ClusterLine(overrides, clock), nameFrom, exchange::hold);
      ImportStep step =
          new ImportStep(
              service,
              store,
              registry,
              () -> owner == null ? null : owners.require(owner.name()),
              dryRun);
      ItemSource lines =
          sink ->
              new ImportRun(
                      step,
                      skip,
                      sink,
                      told(exchange, owner, dryRun),
                      exchange::principalNow,
                      memory(exchange))
                  .run(lists);
      exchange.stream(
          Ndjson.CONTENT_TYPE,
          WhenEmpty.EMPTY_BODY,
          summary ? new ImportSummary(lines, body) : lines);
    } finally {
      running.give(caller, 1);
    }
  }

  private static ImportRun.Memory memory(Exchange exchange) {
    return new ImportRun.Memory() {
      @Override
      public boolean reserve(long bytes, boolean mayWait) {
        if (!mayWait) {
          return exchange.tryHold(bytes);
        }
        exchange.hold(bytes);
        return true;
      }

      @Override
      public void release(long bytes) {
        exchange.release(bytes);
      }
    };
  }

  /// Returns the listener that records the start and result of an import in the audit log.
  private ImportRun.Witness told(Exchange exchange, @Nullable Owner owner, boolean dryRun) {
    return dryRun || owner == null
        ? (_, _) -> {}
        : (kind, details) -> audit.note(exchange, kind, owner.name(), details);
  }

  /// Returns the owner of the imported pins. Null in a dry run if that owner does not exist yet.
  private @Nullable Owner owner(Parameters parameters, boolean dryRun) {
    String byDefault = defaultOwner;
    if (byDefault == null || parameters.text("owner") != null) {
      return owners.require(parameters.required("owner"));
    }
    return dryRun ? owners.find(byDefault) : owners.ensure(byDefault);
  }

  /// Rejects unsupported encodings. Supported ones are detected from the first bytes.
  private static void checkEncoding(Exchange exchange) {
    String encoding = exchange.header("Content-Encoding");
    if (encoding != null && !ENCODINGS.contains(encoding.toLowerCase(Locale.ROOT))) {
      throw Failure.of(
              415,
              ErrorCodes.UNSUPPORTED_ENCODING,
              "The request body has an unsupported content encoding.")
          .with("header", "Content-Encoding")
          .with("found", encoding)
          .with("allowed", "gzip or identity")
          .raise();
    }
  }
}
