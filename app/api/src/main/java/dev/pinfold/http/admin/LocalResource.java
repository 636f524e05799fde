package dev.pinfold.http.admin;

import static dev.pinfold.http.Access.LOCAL_OR_READ;
import static dev.pinfold.http.Access.OPEN;
import static dev.pinfold.http.Access.READ;
import static dev.pinfold.http.ForwardingPolicy.RETRY;

import dev.pinfold.base.TaskBoard;
import dev.pinfold.base.TaskStatus;
import dev.pinfold.http.ApiDescription;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Greeting;
import dev.pinfold.http.Handler;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.json.Json;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Serves the routes that each process handles locally, without a leader.
/// @param readiness supplies the reasons why the server is not ready; must not block
/// @param shards supplies the reason why a rolling restart must wait for shard replicas, or null
/// @param console serves `/` to browsers, and `GET /console/{file...}`
public record LocalResource(
    Supplier<List<String>> readiness,
    Supplier<@Nullable String> shards,
    Metrics metrics,
    TaskBoard tasks,
    Handler console) {

  private static final Greeting GREETING =
      new Greeting(
          "Pinfold's admin API",
          "Agents and the pinfold command connect to this address.",
          "pinfold doctor",
          List.of(
              "/ serves the web console to browsers",
              "/health/ready reports readiness",
              "/metrics serves Prometheus metrics",
              "/openapi.yaml describes the API"));

  public static final Routes<LocalResource> ROUTES =
      new Routes<LocalResource>()
          .add("GET /", OPEN, RETRY, api -> api::home)
          .add("GET /console/{file...}", OPEN, RETRY, LocalResource::console)
          .add("GET /health/live", OPEN, RETRY, api -> api::live)
          .add("GET /health/ready", OPEN, RETRY, api -> api::ready)
          .add("GET /metrics", LOCAL_OR_READ, RETRY, api -> api::scrape)
          .add("GET /v1/tasks", READ, RETRY, api -> api::listTasks)
          .add("GET /openapi.yaml", OPEN, RETRY, _ -> ApiDescription.of("admin"));

  void home(Exchange exchange) {
    (Greeting.isForBrowser(exchange) ? console : GREETING).handle(exchange);
  }

  /// Any response proves that the server is alive.
  void live(Exchange exchange) {
    exchange.json(Json.document(json -> json.beginObject().text("status", "live").endObject()));
  }

  void ready(Exchange exchange) {
    List<String> reasons = readiness.get();
    if (reasons.isEmpty() && exchange.query().has("shards")) {
      reasons = Stream.ofNullable(shards.get()).map(reason -> "shards: " + reason).toList();
    }
    respond(exchange, reasons);
  }

  private static void respond(Exchange exchange, List<String> reasons) {
    exchange.setHeader("Cache-Control", "no-store");
    exchange.answer(
        reasons.isEmpty() ? 200 : 503,
        "application/json",
        Json.document(
            json ->
                json.beginObject()
                    .text("status", reasons.isEmpty() ? "ready" : "not_ready")
                    .texts("reasons", reasons)
                    .endObject()));
  }

  void scrape(Exchange exchange) {
    Metrics.Scrape scrape = metrics.scrape(exchange.header("Accept"));
    exchange.answer(200, scrape.contentType(), scrape.bytes());
  }

  void listTasks(Exchange exchange) {
    Parameters.of(exchange);
    exchange.json(
        Json.document(
            json -> {
              json.beginObject().beginArray("tasks");
              for (TaskStatus task : tasks.tasks()) {
                json.beginObject()
                    .text("name", task.name())
                    .text("state", stateOf(task))
                    .number("runs", task.steps())
                    .number("items", task.items())
                    .number("failures", task.failures())
                    .text("last_success", Objects.toString(task.lastSuccess(), null))
                    .text("last_failure", Objects.toString(task.lastFailure(), null))
                    .text("error", task.error())
                    .endObject();
              }
              json.endArray().endObject();
            }));
  }

  private static String stateOf(TaskStatus task) {
    if (task.failingFor() != null) {
      return task.keepsFailing() ? "failing" : "retrying";
    }
    return task.busy() ? "running" : "idle";
  }
}
