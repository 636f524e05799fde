package dev.pinfold.acceptance.kills;

import static dev.pinfold.systems.GrowingInput.OWNER;
import static dev.pinfold.systems.GrowingInput.cid;
import static dev.pinfold.systems.GrowingInput.join;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.GrowingInput;
import dev.pinfold.systems.GrowingInput.Response;
import dev.pinfold.systems.Scale;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Grows inputs in length, count, depth, concurrency and idle time under a 256 MB heap. Each input
/// is answered or clearly rejected, and the requests of a second client keep succeeding.
///
/// `-Dgrowth.seed=N` selects other sizes and another order.
@Tag("kills")
@Tag("soak")
class GrowthTest {

  /// This variable overrides the options on the command line.
  private static final String HEAP = "_JAVA_OPTIONS=-Xmx256m";

  private static final Pattern CRASH =
      Pattern.compile("OutOfMemoryError|StackOverflowError|internal.error|out of memory");
  private static final String ALL_STATUSES = "status=queued,pinning,pinned,failed";
  private static final int LARGE_PINS = 1_200;

  private final Random random = new Random(Long.getLong("growth.seed", 1));

  @TempDir Path directory;

  private interface Load {
    void run(ServerProcess server, String token) throws Exception;
  }

  /// Runs a load while a second client pins, lists and streams.
  private void besideAnotherClient(String name, Load load, String... options) throws Exception {
    try (ServerProcess server =
        ServerProcess.start(
            "growth-" + name,
            directory.resolve("data"),
            List.of("env", HEAP),
            Collections.nCopies(3, "127.0.0.1:0"),
            List.of(options))) {
      Http other = server.pinning(server.newOwner("other"));
      String token = server.newOwner(OWNER);
      FutureTask<Void> loading =
          new FutureTask<>(
              () -> {
                load.run(server, token);
                return null;
              });
      Thread.ofPlatform().daemon().start(loading);
      try {
        for (int i = 0; !loading.isDone(); i++) {
          String pin = "{\"cid\":\"" + Cids.of("other " + i) + "\"}";
          String id = other.post("/pins", pin).expect(202).json().path("requestid").asText();
          assertEquals(
              id,
              other
                  .get("/pins?limit=1&" + ALL_STATUSES)
                  .expect(200)
                  .json()
                  .at("/results/0/requestid")
                  .asText());
          assertTrue(other.post("/bulk/statuses", pin).expect(200).lines().getFirst().has("pin"));
          Thread.sleep(200);
        }
        loading.get();
        server.admin().get("/health/ready").expect(200);
      } finally {
        loading.cancel(true);
        assertFalse(CRASH.matcher(server.log()).find(), server.log());
      }
    }
  }

  private static void assertClear(Object what, Response response) {
    // 501 reports a missing IPFS daemon, and 503 an exhausted share.
    boolean isClear =
        (response.status() >= 200 && response.status() < 500)
            || response.status() == 501
            || response.status() == 503;
    assertTrue(isClear && !CRASH.matcher(response.tail()).find(), () -> what + ": " + response);
  }

  private static void concurrently(Object what, int clients, int port, IntFunction<byte[]> request)
      throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Callable<Response>> calls = new ArrayList<>();
      for (int i = 0; i < clients; i++) {
        byte[] bytes = request.apply(i);
        calls.add(() -> GrowingInput.send(port, bytes));
      }
      for (Future<Response> response : threads.invokeAll(calls)) {
        assertClear(what, response.get());
      }
    }
  }

  private static byte[] request(String target, String token, String body) {
    return (GrowingInput.head(target, token, body.length()) + "\r\n" + body).getBytes(UTF_8);
  }

  @Test
  void requestsGrow() throws Exception {
    List<GrowingInput> inputs = new ArrayList<>(GrowingInput.ALL);
    Collections.shuffle(inputs, random);
    besideAnotherClient(
        "requests",
        (server, token) -> {
          for (GrowingInput input : inputs) {
            int port =
                (switch (input.api()) {
                      case ADMIN -> server.admin();
                      case PINNING -> server.pinning();
                      case CLUSTER -> server.cluster();
                    })
                    .base()
                    .getPort();
            String credentials = input.api() == GrowingInput.Api.PINNING ? token : "";
            for (int scale = 1_000; scale >= 1; scale /= 10) {
              int size =
                  Math.max(1, (int) (input.sizeMax() / (double) scale * random.nextDouble(0.5, 1)));
              byte[] request = input.request(size, credentials);
              concurrently(input + " of " + size, scale == 10 ? 16 : 1, port, _ -> request);
            }
          }
        });
  }

  /// A pin with about 60 kB of metadata, in few or in many entries.
  private String largePin(String cid) {
    return largePin(cid, random.nextInt(8) == 0 ? 1_000 : 60);
  }

  /// A pin of the same size for tests that depend only on its bytes, and not on its index entries.
  private String bulkyPin(String cid) {
    return largePin(cid, random.nextInt(Scale.of(200, 8)) == 0 ? 1_000 : 60);
  }

  private static String largePin(String cid, int entries) {
    return "{\"cid\":\""
        + cid
        + "\",\"meta\":{"
        + join(
            entries,
            ",",
            i ->
                "\"k"
                    + i
                    + "\":\""
                    + "v".repeat((entries == 60 ? 60_000 : 50_000) / entries)
                    + "\"")
        + "}}";
  }

  private List<String> store(Http api, int count, IntFunction<String> pin) throws Exception {
    List<String> ids = new ArrayList<>();
    while (ids.size() < count) {
      int from = ids.size();
      for (JsonNode line :
          api.post("/bulk/pins", join(20, "\n", i -> pin.apply(from + i))).expect(200).lines()) {
        assertTrue(line.has("pin"), line::toString);
        ids.add(line.at("/pin/requestid").asText());
      }
    }
    return ids;
  }

  private static long count(ServerProcess server, String query) throws Exception {
    return server
        .admin()
        .get("/v1/pins/count?owner=" + OWNER + query)
        .expect(200)
        .json()
        .path("count")
        .asLong(-1);
  }

  @Test
  void storedPinsGrow() throws Exception {
    besideAnotherClient(
        "pins",
        (server, token) -> {
          Http api = server.pinning(token);
          int pinning = api.base().getPort();
          int admin = server.admin().base().getPort();
          List<String> ids = store(api, LARGE_PINS, i -> largePin(cid(i)));
          Await.until(
              "the peer has acknowledged all pins",
              () -> count(server, "&status=pinned") == LARGE_PINS);
          concurrently(
              "pages", 40, pinning, _ -> request("GET /pins?limit=100&" + ALL_STATUSES, token, ""));
          for (String target :
              List.of(
                  "GET /v1/export",
                  "GET /v1/state",
                  "GET /v1/pins?limit=1000",
                  "GET /v1/search?q=v")) {
            concurrently(target, 2, admin, _ -> request(target, "", ""));
          }
          concurrently(
              "allocations",
              2,
              server.cluster().base().getPort(),
              _ -> request("GET /allocations", "", ""));
          String cids = join(LARGE_PINS, "\n", GrowingInput::cid);
          concurrently(
              "import",
              2,
              admin,
              _ -> request("POST /v1/import?dry-run=true&owner=" + OWNER, "", cids));
          int each = LARGE_PINS / 2 / 4;
          concurrently(
              "unpins",
              4,
              pinning,
              client ->
                  request(
                      "POST /bulk/unpins",
                      token,
                      join(
                          each,
                          "\n",
                          i -> "{\"requestid\":\"" + ids.get(client * each + i) + "\"}")));
          server
              .admin()
              .post("/v1/jobs", "{\"action\":\"remove\",\"filter\":\"owner=" + OWNER + "\"}")
              .expect(202);
          Await.until("the job has removed the rest", () -> count(server, "") == 0);
        },
        "--instant-peers",
        "1",
        "--set",
        "feeds.lake.to=parquet",
        "--set",
        "feeds.lake.url=" + directory.resolve("lake"));
  }

  @Test
  void requestsForOneCidGrow() throws Exception {
    besideAnotherClient(
        "shared",
        (server, token) -> {
          Http api = server.pinning(token);
          store(api, 60, _ -> largePin(cid(0)));
          store(
              api,
              300,
              _ -> "{\"cid\":\"" + cid(0) + "\",\"meta\":{\"k\":\"" + "v".repeat(8_000) + "\"}}");
          String rejected = api.post("/pins", largePin(cid(0))).body();
          assertTrue(rejected.contains("too many pin requests for this CID"), rejected);
          for (String target :
              List.of("GET /v1/pins/" + cid(0), "GET /v1/state", "GET /v1/export")) {
            concurrently(target, 4, server.admin().base().getPort(), _ -> request(target, "", ""));
          }
          server
              .admin()
              .post("/v1/jobs", "{\"action\":\"remove\",\"filter\":\"owner=" + OWNER + "\"}")
              .expect(202);
          Await.until("the job has removed them", () -> count(server, "") == 0);
        },
        "--instant-peers",
        "1",
        "--set",
        "feeds.lake.to=parquet",
        "--set",
        "feeds.lake.url=" + directory.resolve("lake"));
  }

  @Test
  void sharedPinsGrow() throws Exception {
    besideAnotherClient(
        "owners",
        (server, token) -> {
          // These pins fit into one page, but their requests exceed the heap.
          store(server.pinning(token), 4_000, i -> bulkyPin(cid(i / 40)));
          int admin = server.admin().base().getPort();
          Response whole = GrowingInput.send(admin, request("GET /v1/state", "", ""));
          assertTrue(whole.tail().contains("{\"end\":"), whole::toString);

          for (int owner = 0; owner < 60; owner++) {
            store(server.pinning(server.newOwner("owner" + owner)), 60, _ -> bulkyPin(cid(0)));
          }
          for (String target : List.of("GET /v1/pins/" + cid(0), "GET /v1/export")) {
            concurrently(target, 2, admin, _ -> request(target, "", ""));
          }
          Response rejected = GrowingInput.send(admin, request("GET /v1/state", "", ""));
          assertTrue(rejected.tail().contains("increase the heap"), rejected::toString);
        },
        "--instant-peers",
        "1");
  }

  @Test
  void stalledClientsHoldOnlyWhatTheySent() throws Exception {
    besideAnotherClient(
        "stalls",
        (server, token) -> {
          List<Socket> stalled = new ArrayList<>();
          try {
            for (int i = 0; i < 400; i++) {
              Socket socket =
                  new Socket(InetAddress.getLoopbackAddress(), server.pinning().base().getPort());
              stalled.add(socket);
              String target = random.nextBoolean() ? "POST /pins" : "POST /bulk/pins";
              socket
                  .getOutputStream()
                  .write(
                      (GrowingInput.head(target, token, 1_000_000)
                              + "\r\n"
                              + " ".repeat(random.nextInt(20_000)))
                          .getBytes(UTF_8));
            }
            // Even the owner of these connections has memory left.
            for (int i = 0; i < 20; i++) {
              store(server.pinning(token), 20, number -> "{\"cid\":\"" + cid(number) + "\"}");
              Thread.sleep(100);
            }
          } finally {
            for (Socket socket : stalled) {
              socket.close();
            }
          }
        });
  }

  @Test
  void filesGrow() throws Exception {
    int large = random.nextInt(14_000_000, 15_000_000);
    Map<String, Callable<String>> files =
        Map.of(
            "documents.json", () -> ("{\"text\":\"" + "x".repeat(large) + "\"}\n").repeat(10),
            "values.json", () -> "{\"a\":[" + "0,".repeat(large / 2) + "0]}",
            "wrapper.json", () -> "{\"a\":{\"$date\":[" + "{},".repeat(large / 3) + "0]}}",
            "depth.json", () -> "{\"$date\":" + "[".repeat(large / 4) + "]".repeat(large / 4) + "}",
            "line.csv", () -> "a,b\n1," + "x".repeat(10 * large),
            "cells.csv", () -> "a,b\n1" + ",".repeat(large),
            "rows.csv",
                () ->
                    join(1_000, ",", i -> "c" + i)
                        + "\n"
                        + ("1,".repeat(999) + "1\n").repeat(4_000),
            "quotes.csv", () -> "a,b\n1," + "a\"b\"".repeat(large / 8),
            "path.csv", () -> "a.".repeat(large / 100) + "a,b\n1,2");
    for (Map.Entry<String, Callable<String>> file : files.entrySet()) {
      Programs.Ended ended =
          importFile(Files.writeString(directory.resolve(file.getKey()), file.getValue().call()));
      if (file.getKey().equals("documents.json") || file.getKey().equals("rows.csv")) {
        ended.orFail();
      }
    }
    Programs.Ended nested =
        importFile(
            Files.write(
                directory.resolve("nested.gz"), GrowingInput.gzip("{}".getBytes(UTF_8), 300)));
    assertTrue(nested.toString().contains("compressed too many times"), nested::toString);
  }

  private Programs.Ended importFile(Path file) throws Exception {
    List<String> arguments = List.of("db", "import", "c", file.toString(), "--db", file + ".db");
    ProcessBuilder command = PinfoldCommand.of(arguments);
    command.command().addAll(0, List.of("env", HEAP));
    Programs.Ended ended = Programs.run(command, arguments);
    assertFalse(CRASH.matcher(ended.toString()).find(), ended::toString);
    Files.delete(file);
    return ended;
  }
}
