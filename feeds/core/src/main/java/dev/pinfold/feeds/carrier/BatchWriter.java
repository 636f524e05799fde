package dev.pinfold.feeds.carrier;

import dev.pinfold.base.Backoff;
import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Copy.Refusal;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Source;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/// Writes one batch, and determines whether the sink or a row is the cause of a failure. Error
/// codes cannot decide that: a broken index may blame every row, and a bad row may cause an
/// internal error. So the writer also sends *control rows*, which the sink should accept. A row is
/// at fault only if it fails both before and after a control row succeeds.
///
/// Used by one thread.
final class BatchWriter {
  private static final Duration LATER = Duration.ofMillis(20);
  private static final Duration LATER_MAX = Duration.ofSeconds(2);
  private static final int IN_VAIN_MAX = 6;
  private static final int CONTROLS = 16;

  /// After this many rejected writes, the sink is tested before the batch is split any further.
  private static final int REJECTIONS_UNTESTED = 32;

  /// The items that the sink did not accept.
  ///
  /// @param reasons the sink's reasons, by key
  /// @param confirmed whether the sink accepted a control row
  record Rejected(Map<String, String> reasons, boolean confirmed) {}

  private final Source source;
  private final Copy copy;
  private final LongSupplier stamps;
  private final Batch batch;
  private final boolean isolates;
  private int rejections;

  /// @param isolates whether to split the batch after any failure, and not only after a rejection
  BatchWriter(Source source, Copy copy, LongSupplier stamps, Batch batch, boolean isolates) {
    this.source = source;
    this.copy = copy;
    this.stamps = stamps;
    this.batch = batch;
    this.isolates = isolates;
  }

  /// Writes the batch, and deletes the older versions of rows that are confirmed to be invalid.
  ///
  /// @throws IOException if the sink is at fault
  Rejected write() throws IOException {
    Map<String, Refusal> refused = insist(batch);
    boolean confirmed = refused.isEmpty() || acceptsControl(refused.keySet());
    if (confirmed) {
      refused = insist(batch.only(refused.keySet()));
    }
    Map<String, String> reasons = new LinkedHashMap<>();
    Map<String, Instant> outdated = new LinkedHashMap<>();
    for (Map.Entry<String, Refusal> each : refused.entrySet()) {
      Refusal refusal = each.getValue();
      if (!confirmed && !refusal.forGood()) {
        throw new IOException(refusal.reason());
      }
      reasons.put(each.getKey(), refusal.reason());
      if (confirmed && refusal.forGood() && !batch.removed().containsKey(each.getKey())) {
        outdated.put(each.getKey(), Instant.now());
      }
    }
    // A missing row is better than a stale one that looks current. If the sink rejects the deletion
    // too, the key is a dead letter already.
    Map<String, Refusal> _ = insist(new Batch(List.of(), outdated, 0));
    return new Rejected(reasons, confirmed);
  }

  /// Retries temporary refusals while the sink makes progress, and returns the remaining refusals.
  private Map<String, Refusal> insist(Batch whole) throws IOException {
    Map<String, Refusal> refused = new LinkedHashMap<>();
    Batch left = whole;
    for (int inVain = 0; left.size() > 0; ) {
      Map<String, Refusal> later = new HashMap<>();
      halving(left)
          .forEach((key, refusal) -> (refusal.forGood() ? refused : later).put(key, refusal));
      if (later.isEmpty()) {
        break;
      }
      inVain = later.size() == left.size() ? inVain + 1 : 0;
      if (isolates && inVain > 0) {
        refused.putAll(later);
        break;
      }
      if (inVain > IN_VAIN_MAX) {
        throw new IOException(later.values().iterator().next().reason());
      }
      LockSupport.parkNanos(Backoff.delay(LATER, LATER_MAX, inVain).toNanos());
      left = left.only(later.keySet());
    }
    return refused;
  }

  private Map<String, Refusal> halving(Batch part) throws IOException {
    List<String> keys = part.keys();
    Refusal refusal;
    try {
      return send(part);
    } catch (Copy.RefusedException e) {
      refusal = new Refusal(FeedCopies.reason(e), true);
      if (++rejections == REJECTIONS_UNTESTED) {
        boolean _ = acceptsControl(Set.copyOf(batch.keys()));
      }
    } catch (IOException | RuntimeException e) {
      if (!isolates || !acceptsControl(Set.copyOf(keys))) {
        throw e;
      }
      refusal = new Refusal(FeedCopies.reason(e), false);
    }
    if (keys.size() == 1) {
      return Map.of(keys.getFirst(), refusal);
    }
    int half = keys.size() / 2;
    Map<String, Refusal> both =
        new HashMap<>(halving(part.only(Set.copyOf(keys.subList(0, half)))));
    both.putAll(halving(part.only(Set.copyOf(keys.subList(half, keys.size())))));
    return both;
  }

  private Map<String, Refusal> send(Batch part) throws IOException {
    return copy.write(new Batch(part.rows(), part.removed(), stamps.getAsLong()));
  }

  /// Returns whether the sink accepts a control row. The controls are rows that the sink already
  /// has, or else a sample of the batch.
  ///
  /// @param suspects keys whose rows are tried last
  /// @throws IOException if the sink rejects rows that it already has
  private boolean acceptsControl(Set<String> suspects) throws IOException {
    List<Row> stored = storedRows();
    String reason = "";
    for (Row row : stored.isEmpty() ? sample(suspects) : stored) {
      try {
        Refusal refusal = send(new Batch(List.of(row), Map.of(), 0)).get(row.key());
        if (refusal == null) {
          return true;
        }
        reason = refusal.reason();
      } catch (Copy.RefusedException e) {
        reason = FeedCopies.reason(e);
      } catch (IOException | RuntimeException e) {
        if (!stored.isEmpty() || !isolates) {
          throw e;
        }
        reason = FeedCopies.reason(e);
      }
    }
    if (!stored.isEmpty()) {
      throw new IOException("the sink rejects rows that it accepted before: " + reason);
    }
    return false;
  }

  /// Returns some rows that are equal in the source and in the sink.
  private List<Row> storedRows() throws IOException {
    List<String> keys = copy.keys(null, CONTROLS).items();
    List<Row> rows = new ArrayList<>();
    if (!keys.isEmpty()) {
      source.read(keys).stream().filter(Objects::nonNull).forEach(rows::add);
    }
    if (!rows.isEmpty()) {
      List<String> differing = copy.differing(rows).stream().map(Row::key).toList();
      rows.removeIf(row -> differing.contains(row.key()));
    }
    return rows;
  }

  /// Returns rows from all parts of the batch, preferring those that are not suspects.
  private List<Row> sample(Set<String> suspects) {
    List<Row> others = batch.rows().stream().filter(row -> !suspects.contains(row.key())).toList();
    List<Row> rows = others.isEmpty() ? batch.rows() : others;
    List<Row> sample = new ArrayList<>();
    for (int at = 0; at < rows.size(); at += Math.ceilDiv(rows.size(), CONTROLS)) {
      sample.add(rows.get(at));
    }
    return sample;
  }
}
