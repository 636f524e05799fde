package dev.pinfold.http.admin.pins;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.Scope;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.jobs.Job;
import dev.pinfold.pins.jobs.Jobs;
import dev.pinfold.pins.jobs.Order;
import dev.pinfold.pins.service.AuditEvent;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Serves the routes that start, show and stop jobs. An owner sees only its own jobs.
public record JobsResource(Jobs jobs, Owners owners, EditJson edits, Audit audit) {

  private static final int FILTER_KEPT = 500;
  private static final int PAGE = 100;

  public void begin(Exchange exchange) {
    Parameters.of(exchange);
    Scope scope = Scope.of(exchange, owners);
    Owner only = scope.only();
    if (only != null) {
      only.checkMayWrite();
    }
    if (!exchange.principal().limits().classes().isEmpty()) {
      throw Failure.of(
              403,
              ErrorCodes.RIGHT_MISSING,
              "A token that is limited to storage classes cannot start a bulk job.")
          .raise();
    }
    Members body = Members.body(exchange);
    Order order = new OrderJson(body, scope, edits).read();
    if (body.bool("dry_run", false)) {
      PinStore.Tally tally = jobs.count(order.selection());
      Map<String, Long> versions =
          body.bool("with_versions", false) && tally.count() <= OrderJson.LISTED_MAX
              ? jobs.versions(order.selection(), OrderJson.LISTED_MAX)
              : null;
      exchange.json(Json.document(json -> print(tally, order, versions, json)));
      return;
    }
    String filter = body.text("filter", "", OrderJson.FILTER_CHARS_MAX);
    if (filter.codePointCount(0, filter.length()) > FILTER_KEPT) {
      filter = filter.substring(0, filter.offsetByCodePoints(0, FILTER_KEPT)) + "...";
    }
    Job job =
        jobs.begin(
            order,
            new Job.Origin(exchange.principal().owner(), only == null ? 0 : only.number(), filter),
            exchange.principal().tokenHash());
    note(exchange, AuditEvent.Kind.JOB_BEGUN, job, job.total() + " pins");
    exchange.answer(202, "application/json", Json.document(json -> print(job, json)));
  }

  public void list(Exchange exchange) {
    Parameters parameters = Parameters.of(exchange, "limit", "cursor");
    int limit = (int) parameters.number("limit", PAGE, 1, PAGE);
    String cursor = parameters.text("cursor");
    List<Job> found =
        visible(exchange).filter(job -> cursor == null || job.id().compareTo(cursor) < 0).toList();
    exchange.json(json -> {
      json.beginObject().beginArray("jobs");
      found.stream().limit(limit).forEach(job -> print(job, json));
      json.endArray()
          .text("next", found.size() > limit ? found.get(limit - 1).id() : null)
          .endObject();
    });
  }

  public void get(Exchange exchange) {
    Job job = find(exchange);
    exchange.json(Json.document(json -> print(job, json)));
  }

  public void stop(Exchange exchange) {
    Job before = find(exchange);
    Job job = jobs.stop(before);
    if (before.state() == Job.State.RUNNING && job.state() == Job.State.STOPPED) {
      note(
          exchange,
          AuditEvent.Kind.JOB_STOPPED,
          job,
          job.progress().done() + " of " + job.total() + " pins");
    }
    exchange.json(Json.document(json -> print(job, json)));
  }

  private Stream<Job> visible(Exchange exchange) {
    Scope scope = Scope.of(exchange, owners);
    return jobs.all().stream().filter(job -> scope.has(job.origin().owner()));
  }

  private Job find(Exchange exchange) {
    Parameters.of(exchange);
    return visible(exchange)
        .filter(job -> job.id().equals(exchange.path("id")))
        .findAny()
        .orElseThrow(() -> Failure.of(404, ErrorCodes.JOB_NOT_FOUND, "Job not found.").raise());
  }

  private void note(Exchange exchange, AuditEvent.Kind kind, Job job, String pins) {
    Job.Origin origin = job.origin();
    String details = job.id() + ": " + job.action().word() + " " + pins + " " + origin.filter();
    audit.note(exchange, kind, origin.owner() == 0 ? null : origin.caller(), details.strip());
  }

  private static void print(
      PinStore.Tally tally, Order order, @Nullable Map<String, Long> versions, JsonWriter json) {
    json.beginObject().number("total", tally.count()).bool("exact", tally.exact());
    if (order.selection() instanceof Order.Matching matching) {
      json.text("as_of", Rfc3339.format(matching.asOf()));
    }
    if (versions != null) {
      json.beginObject("versions");
      versions.forEach(json::number);
      json.endObject();
    }
    json.endObject();
  }

  private static void print(Job job, JsonWriter json) {
    Job.Progress progress = job.progress();
    json.beginObject()
        .text("id", job.id())
        .text("action", job.action().word())
        .text("caller", job.origin().caller())
        .text("filter", job.origin().filter())
        .text("state", job.state().word())
        .text("reason", job.reason())
        .text("begun", Rfc3339.format(job.begun()))
        .text("updated", Rfc3339.format(job.updated()))
        .number("total", job.total())
        .bool("exact", job.exact())
        .number("done", progress.done())
        .number("skipped", progress.skipped())
        .number("refused", progress.refused());
    print(progress.refusals().stream().filter(one -> !one.isSkip()), json.beginArray("refusals"));
    print(progress.refusals().stream().filter(Job.Refusal::isSkip), json.beginArray("skips"));
    json.endObject();
  }

  private static void print(Stream<Job.Refusal> refusals, JsonWriter json) {
    refusals.forEach(refusal ->
        json.beginObject()
            .text("cid", refusal.cid().toString())
            .text("code", refusal.code())
            .text("message", refusal.message())
            .endObject());
    json.endArray();
  }
}
