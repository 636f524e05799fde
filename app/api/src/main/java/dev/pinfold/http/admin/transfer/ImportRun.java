package dev.pinfold.http.admin.transfer;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.ItemSink;
import dev.pinfold.http.admin.support.Ndjson;
import dev.pinfold.http.admin.transfer.ImportStep.Effect;
import dev.pinfold.http.admin.transfer.ImportStep.Result;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.error.FailureException;
import dev.pinfold.http.exchange.Form;
import dev.pinfold.http.exchange.Listed;
import dev.pinfold.http.exchange.Listed.Change;
import dev.pinfold.http.exchange.Listed.LeftOut;
import dev.pinfold.http.exchange.Listed.Unusable;
import dev.pinfold.http.exchange.Listed.Wish;
import dev.pinfold.http.exchange.PinLists;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.http.transport.Transport;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.background.StoreFailures;
import dev.pinfold.pins.service.AuditEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/// Runs one import from its first line to its last.
///
/// ```
/// one thread:    split entries -> batch          acknowledge -> respond
///                                      \        / in order
/// worker pool:             parse, ImportStep.apply
/// ```
///
/// - `lines` in a response means that every line up to that number is durable or was reported as
///   rejected.
/// - Work in flight is limited by the number and the size of batches.
/// - Entries for the same CID are applied in order: a batch waits for earlier ones that share a
///   CID.
///
/// Not thread-safe. The workers are platform threads because the store blocks them.
final class ImportRun {

  private static final int BATCH_MAX = 256;
  private static final long BATCH_AGE_NANOS_MAX = 1_000_000_000L;
  private static final int PARSED_COPIES = 4;
  private static final int THREADS = 4;
  private static final int IN_FLIGHT_MAX = 2 * THREADS;
  private static final long PROGRESS_LINES = 5_000;
  private static final long PROGRESS_NANOS = 1_000_000_000L;

  private final ImportStep step;
  private final long skip;
  private final ItemSink sink;
  private final Witness witness;
  private final Runnable permission;
  private final Memory memory;
  private List<String> unusedColumns = List.of();
  private boolean begun;

  private final Deque<Running> inFlight = new ArrayDeque<>();
  private Gathering gathering = new Gathering();

  private long lines;
  private long refused;
  private final Map<Effect, Long> effects = new EnumMap<>(Effect.class);
  private final Map<Form, Long> forms = new EnumMap<>(Form.class);
  private final Map<String, Long> leftOut = new TreeMap<>();
  private long withoutMetadata;
  private boolean hasChanges;
  private long linesTold;
  private long toldNanos = System.nanoTime();

  /// Is notified when the first pin is imported and when the import ends. It is not called for an
  /// import without pins.
  interface Witness {
    void told(AuditEvent.Kind kind, String details);
  }

  /// The memory budget from which batches in flight reserve.
  interface Memory {
    /// For a process that runs nothing but this import.
    Memory UNLIMITED =
        new Memory() {
          @Override
          public boolean reserve(long bytes, boolean mayWait) {
            return true;
          }

          @Override
          public void release(long bytes) {}
        };

    /// Returns whether the bytes were reserved. If it may wait, it succeeds or throws.
    boolean reserve(long bytes, boolean mayWait);

    void release(long bytes);
  }

  /// @param skip the number of lines to skip because they were already imported
  /// @param permission runs before each batch and throws if the caller is no longer authorized
  ImportRun(
      ImportStep step,
      long skip,
      ItemSink sink,
      Witness witness,
      Runnable permission,
      Memory memory) {
    this.memory = memory;
    this.step = step;
    this.skip = skip;
    this.sink = sink;
    this.witness = witness;
    this.permission = permission;
  }

  /// An entry to report because it was rejected or differs.
  /// @param what the name of its field in the response
  /// @param failure null if the entry differs
  private record Told(long line, String what, String cid, @Nullable Failure failure) {

    static Told refused(long line, String cid, Failure failure) {
      return new Told(line, "refused", cid, failure);
    }
  }

  /// The entries collected for the next batch.
  private static final class Gathering {
    private final List<PinLists.Entry> entries = new ArrayList<>();
    private final long begunNanos = System.nanoTime();
    private long length;

    void add(PinLists.Entry entry) {
      entries.add(entry);
      length += entry.length();
    }

    boolean isDue() {
      return entries.size() >= BATCH_MAX
          || length >= PinStore.PAGE_BYTES
          || (!entries.isEmpty() && System.nanoTime() - begunNanos > BATCH_AGE_NANOS_MAX);
    }

    Batch read() {
      Batch batch = new Batch(new ArrayList<>(), new ArrayList<>(), HashSet.newHashSet(BATCH_MAX));
      for (PinLists.Entry entry : entries) {
        Listed read = entry.reading().get();
        if (read instanceof Wish || read instanceof Change) {
          batch.pins().add(read);
          batch.cids().add(ImportStep.cid(read));
        } else {
          batch.others().add(read);
        }
      }
      return batch;
    }
  }

  /// A parsed batch.
  /// @param pins the pin and change entries
  /// @param cids the CIDs of those entries
  private record Batch(List<Listed> pins, List<Listed> others, Set<Cid> cids) {}

  /// A batch in flight.
  /// @param through the line reached once this batch and all earlier ones are done
  private record Running(
      Future<Batch> batch, long through, Future<List<Result>> results, long reserved) {}

  void run(PinLists lists) {
    try (ExecutorService executor =
        Executors.newFixedThreadPool(
            THREADS, Thread.ofPlatform().name("import-", 0).daemon().factory())) {
      RuntimeException stopped = null;
      try (lists) {
        lists.onProgress(this::keepAlive);
        readAll(lists, executor);
        unusedColumns = lists.unusedColumns();
      } catch (RuntimeException e) {
        stopped = e;
      }
      try {
        finishAll();
      } catch (RuntimeException e) {
        stopped = stopped == null ? e : stopped;
      }
      end(stopped, lists.ignored());
    }
  }

  private void readAll(PinLists lists, ExecutorService executor) {
    lines = skip;
    linesTold = skip;
    while (true) {
      PinLists.Entry entry;
      try {
        entry = lists.next();
      } catch (ProblemException | FailureException e) {
        // Import everything before the unreadable entry.
        submit(executor, lists.entryLine() - 1);
        throw e;
      }
      if (entry == null) {
        submit(executor, Math.max(skip, lists.lines()));
        return;
      }
      if (gathering.isDue()) {
        // This batch may have another entry of the same line.
        submit(executor, entry.line() - 1);
      }
      if (entry.line() > skip) {
        gathering.add(entry);
      }
    }
  }

  private void submit(ExecutorService executor, long through) {
    permission.run();
    // A batch needs its parsed entries, and the stored pins that it reads and writes.
    long bytes = PARSED_COPIES * gathering.length + 3 * MemoryPool.batchBytes();
    while (!memory.reserve(bytes, inFlight.isEmpty())) {
      finishFirst();
    }
    FutureTask<Batch> batch = new FutureTask<>(gathering::read);
    gathering = new Gathering();
    if (!begun) {
      batch.run();
      begun = !await(batch).pins().isEmpty();
      if (begun) {
        witness.told(AuditEvent.Kind.IMPORT_BEGUN, step.begin());
      }
    }
    List<Running> earlier = List.copyOf(inFlight);
    inFlight.add(new Running(batch, through, executor.submit(() -> apply(batch, earlier)), bytes));
    while (!inFlight.isEmpty()
        && (inFlight.size() > IN_FLIGHT_MAX || inFlight.getFirst().results().isDone())) {
      finishFirst();
    }
  }

  /// @param earlier batches that already have threads, so waiting for them cannot deadlock
  private List<Result> apply(FutureTask<Batch> reading, List<Running> earlier)
      throws InterruptedException {
    reading.run();
    Batch batch = await(reading);
    for (Running other : earlier) {
      if (other.results().state() != Future.State.SUCCESS
          && !Collections.disjoint(batch.cids(), await(other.batch()).cids())) {
        await(other.results());
      }
    }
    return step.apply(batch.pins());
  }

  // ---- acknowledging

  private void finishAll() {
    while (!inFlight.isEmpty()) {
      finishFirst();
    }
  }

  /// @throws ProblemException if the import cannot continue; later batches are then not counted
  private void finishFirst() {
    Running first = inFlight.removeFirst();
    try {
      finish(first);
      memory.release(first.reserved());
    } catch (RuntimeException e) {
      inFlight.clear();
      throw e;
    }
  }

  private void finish(Running first) {
    List<Result> results = await(first.results());
    Batch done = await(first.batch());
    List<Told> told = new ArrayList<>();
    done.others().forEach(entry -> count(entry, told));
    for (int i = 0; i < results.size(); i++) {
      Listed entry = done.pins().get(i);
      count(entry, told);
      Result result = results.get(i);
      Failure failure = failure(result.refusal());
      Cid cid = ImportStep.cid(entry);
      if (failure != null) {
        told.add(Told.refused(entry.line(), cid.toString(), failure));
        continue;
      }
      effects.merge(result.effect(), 1L, Long::sum);
      if (result.effect() == Effect.DIFFERENT || result.effect() == Effect.MISSING) {
        String what = result.effect().name().toLowerCase(Locale.ROOT);
        told.add(new Told(entry.line(), what, cid.toString(), null));
      }
    }
    told.sort(Comparator.comparingLong(Told::line));
    told.forEach(this::tell);
    lines = Math.max(lines, first.through());
    tellProgress();
  }

  private void count(Listed entry, List<Told> told) {
    switch (entry) {
      case Unusable(long line, String cid, Problem problem) ->
          told.add(Told.refused(line, cid, Failure.of(problem, 400)));
      case LeftOut out -> leftOut.merge(out.reason().word(), 1L, Long::sum);
      case Wish wish -> {
        forms.merge(wish.form(), 1L, Long::sum);
        withoutMetadata += wish.lacksMetadata() ? 1 : 0;
      }
      case Change _ -> hasChanges = true;
    }
  }

  /// Returns why an entry was rejected, or null if it succeeded.
  /// @throws ProblemException if the import cannot continue
  private static @Nullable Failure failure(@Nullable Outcome refusal) {
    if (refusal == null) {
      return null;
    }
    if (refusal instanceof Outcome.Refused(Problem problem)
        && !StoreFailures.isRetryable(problem)) {
      return Failure.of(problem, 400);
    }
    refusal.orThrow();
    return null;
  }

  private static <T> T await(Future<T> work) {
    try {
      return work.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof ProblemException problem) {
        throw problem;
      }
      throw new IllegalStateException("An import batch failed", e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, "The import was interrupted."),
          e);
    }
  }

  // ---- reporting

  private void tell(Told told) {
    Failure failure = told.failure();
    refused += failure == null ? 0 : 1;
    sink.item(
        Json.document(
            json -> {
              json.beginObject().beginObject(told.what()).number("line", told.line());
              if (!told.cid().isEmpty()) {
                json.text("cid", told.cid());
              }
              if (failure != null) {
                json.text("reason", failure.code()).text("message", failure.message());
                details(failure, json);
              }
              json.endObject().endObject();
            }));
  }

  private static void details(Failure failure, JsonWriter json) {
    if (!failure.details().isEmpty()) {
      json.name("details").value(failure.details());
    }
  }

  private void counts(JsonWriter json) {
    json.number("lines", lines)
        .number("imported", effects.getOrDefault(Effect.IMPORTED, 0L))
        .number("refused", refused);
  }

  private String summary(boolean isWhole) {
    StringBuilder summary = new StringBuilder(isWhole ? "" : "interrupted: ");
    effects.forEach(
        (effect, count) ->
            summary
                .append(count)
                .append(' ')
                .append(effect.name().toLowerCase(Locale.ROOT))
                .append(", "));
    return summary.append(refused).append(" rejected").toString();
  }

  private void tellProgress() {
    long now = System.nanoTime();
    if (lines - linesTold >= PROGRESS_LINES
        || (lines > linesTold && now - toldNanos >= PROGRESS_NANOS)) {
      sendProgress();
    }
  }

  /// Sends a line if none was sent recently. Only a write reveals that a client has disconnected
  /// while part of its body is unread.
  private void keepAlive() {
    if (System.nanoTime() - toldNanos >= PROGRESS_NANOS / 5) {
      sendProgress();
    }
  }

  private void sendProgress() {
    linesTold = lines;
    toldNanos = System.nanoTime();
    sink.item(
        Json.document(
            json -> {
              json.beginObject();
              counts(json);
              json.endObject();
            }));
  }

  /// Sends the final line. After a failure it has the reason, and `lines` says where to resume.
  private void end(@Nullable RuntimeException stopped, List<String> ignored) {
    if (begun) {
      witness.told(AuditEvent.Kind.IMPORT_ENDED, summary(stopped == null));
    }
    if (stopped instanceof ProblemException e && e.problem().code().equals(Transport.CLIENT_GONE)) {
      throw stopped;
    }
    Failure failure = stopped == null ? null : Ndjson.failure(stopped);
    sink.item(
        Json.document(
            json -> {
              json.beginObject().bool("done", failure == null);
              counts(json);
              json.number("unchanged", effects.getOrDefault(Effect.UNCHANGED, 0L));
              if (hasChanges) {
                json.number("removed", effects.getOrDefault(Effect.REMOVED, 0L))
                    .number("different", effects.getOrDefault(Effect.DIFFERENT, 0L))
                    .number("missing", effects.getOrDefault(Effect.MISSING, 0L))
                    .number("requests", step.requests());
              }
              json.beginObject("forms");
              forms.forEach((form, count) -> json.number(form.words(), count));
              json.endObject().beginObject("left_out");
              leftOut.forEach(json::number);
              json.endObject().number("without_metadata", withoutMetadata);
              if (!ignored.isEmpty()) {
                json.texts("ignored", ignored);
              }
              if (!unusedColumns.isEmpty()) {
                json.texts("unused_columns", unusedColumns);
              }
              if (failure != null) {
                json.text("reason", failure.code()).text("message", failure.message());
                details(failure, json);
              }
              json.endObject();
            }));
  }
}
