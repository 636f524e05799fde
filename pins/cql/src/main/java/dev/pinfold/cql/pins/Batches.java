package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchStatementBuilder;
import com.datastax.oss.driver.api.core.cql.DefaultBatchType;
import com.datastax.oss.driver.api.core.cql.Statement;
import dev.pinfold.cql.pins.Attempt.Planned;
import dev.pinfold.cql.pins.rows.Columns;
import dev.pinfold.cql.pins.rows.PageRows;
import dev.pinfold.cql.pins.rows.PinRows;
import dev.pinfold.cql.pins.rows.PinRows.RowKey;
import dev.pinfold.cql.pins.rows.Stored;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestChange;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestPage;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PastOperation;
import dev.pinfold.pins.rules.Change;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Builds the conditional batches that commit changes. A batch applies only if the pin is
/// unchanged, the change is not fenced, and its operation has no recorded outcome. All of these
/// conditions are on one partition.
record Batches(PinRows rows) {

  /// Builds the batch that decides a change.
  Statement<?> of(Attempt attempt) {
    Planned plan = attempt.plan();
    Stored stored = attempt.seen.stored();
    Pin after = plan.change().after();
    BatchStatementBuilder batch = BatchStatement.builder(DefaultBatchType.UNLOGGED);
    Map<String, Object> before = stored.columns();
    Map<String, Object> now =
        after == null
            ? Columns.gone(plan.version(), plan.number())
            : Columns.of(after, plan.number(), plan.leadVersion());
    batch.addStatement(
        rows.updatePin(
            attempt.cid,
            changed(before, now, after == null),
            stored.version(),
            after == null && plan.version() == plan.number() ? PinRows.GONE_SECONDS : 0));
    batch.addStatement(rows.marker(attempt.cid, plan.number(), attempt.marker));
    requestRows(attempt, batch);
    pageRows(attempt.cid, stored.pin(), after, batch);
    if (attempt.operation != null && plan.change().outcome() instanceof Outcome.Done done) {
      outcomeRows(past(attempt, done), batch);
    }
    return batch.build();
  }

  /// Rewrites all columns of a removed pin, so that they expire together.
  private static Map<String, @Nullable Object> changed(
      Map<String, Object> before, Map<String, Object> now, boolean whole) {
    Map<String, @Nullable Object> changed = Columns.changed(before, now);
    if (whole) {
      changed.putAll(now);
    }
    return changed;
  }

  /// Adds rows of requests that do not lead.
  private void requestRows(Attempt attempt, BatchStatementBuilder batch) {
    Change change = attempt.plan().change();
    Pin before = change.before();
    Pin after = change.after();
    Map<RequestId, PinRequest> now = new LinkedHashMap<>();
    for (PinRequest request : change.put()) {
      now.put(request.id(), request);
    }
    PinRequest led = attempt.seen.stored().lead();
    if (led != null) {
      now.putIfAbsent(led.id(), led);
    }
    now.forEach((id, request) -> {
      if (after != null && !id.equals(after.lead()) && after.requests().find(id) != null) {
        PinRequest old = before == null || id.equals(before.lead()) ? null : attempt.before(id);
        Map<String, @Nullable Object> columns =
            Columns.changed(old == null ? Map.of() : Columns.of(old), Columns.of(request));
        batch.addStatement(rows.update(attempt.cid, RowKey.request(id), columns, 0));
      }
    });
    if (before == null) {
      return;
    }
    // A request loses its row when it is removed or becomes the leading one.
    List<RequestId> rowless = new ArrayList<>();
    for (RequestChange each : RequestChange.between(before, after)) {
      if (each.after() == null) {
        rowless.add(each.id());
      }
    }
    RequestId lead = after == null ? null : after.lead();
    if (lead != null && before.requests().find(lead) != null) {
      rowless.add(lead);
    }
    for (RequestId id : rowless) {
      if (!id.equals(before.lead())) {
        batch.addStatement(rows.delete(attempt.cid, RowKey.request(id)));
      }
    }
  }

  private void pageRows(
      Cid cid, @Nullable Pin before, @Nullable Pin after, BatchStatementBuilder batch) {
    for (RequestPage page : PageRows.onlyIn(before, after)) {
      batch.addStatement(rows.delete(cid, RowKey.page(page.name())));
    }
    for (RequestPage page : PageRows.onlyIn(after, before)) {
      batch.addStatement(rows.update(cid, RowKey.page(page.name()), PageRows.columns(page), 0));
      rows.pages().remember(page);
    }
  }

  /// Stores the outcome of an operation, unless it has one.
  Statement<?> outcome(Attempt attempt, Outcome.Done done) {
    return outcome(past(attempt, done));
  }

  /// Stores the outcome of an imported operation, unless it has one.
  Statement<?> outcome(PastOperation past) {
    BatchStatementBuilder batch = BatchStatement.builder(DefaultBatchType.UNLOGGED);
    outcomeRows(past, batch);
    return batch.build();
  }

  private static PastOperation past(Attempt attempt, Outcome.Done done) {
    return new PastOperation(
        Objects.requireNonNull(attempt.operation),
        Objects.requireNonNull(attempt.claim).at(),
        attempt.cid,
        done);
  }

  private void outcomeRows(PastOperation past, BatchStatementBuilder batch) {
    Operation operation = past.operation();
    Outcome.Done done = past.outcome();
    Map<String, Object> columns = new LinkedHashMap<>();
    Pin pin = done.pin();
    PinRequest request = done.request();
    if (pin != null) {
      // An outcome can outlive the pin's pages, so it names none.
      Pin summary = pin.summarizedFor(request == null ? 0 : request.owner());
      columns.putAll(Columns.of(summary, pin.version(), 0));
    }
    columns.put("op_hash", ByteBuffer.wrap(operation.hash()));
    columns.put("op_at", past.at());
    batch.addStatement(
        rows.insert(
            past.cid(),
            RowKey.done(PinRows.DONE_PIN, operation.owner(), operation.id()),
            columns,
            0));
    if (request != null) {
      Map<String, Object> requested = new LinkedHashMap<>(Columns.of(request));
      requested.put("request_id", Columns.bytes(request.id()));
      requested.put("status", (byte) request.status().number());
      batch.addStatement(
          rows.update(
              past.cid(),
              RowKey.done(PinRows.DONE_REQUEST, operation.owner(), operation.id()),
              requested,
              0));
    }
  }
}
