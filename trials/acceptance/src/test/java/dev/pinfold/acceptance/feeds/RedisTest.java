package dev.pinfold.acceptance.feeds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.OnCql;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulRedisConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Two servers on one keyspace, while their Redis is killed, paused, emptied and filled with lies.
@Tag("feeds")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RedisTest {
  private static final int RATE = 50;

  enum Trouble {
    NONE,
    KILLED,
    PAUSED,
    EMPTIED,
    SPOILT
  }

  private SystemProcess redis;
  private RedisClient client;
  private ServerProcess one;
  private ServerProcess two;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    redis = Systems.redis();
    client =
        RedisClient.create(
            RedisURI.builder()
                .withHost("127.0.0.1")
                .withPort(redis.port())
                .withPassword(Systems.SECRET.toCharArray())
                .build());
    String[] options =
        OnCql.options(
            0,
            "redis",
            "--store=cql",
            "--set=redis.url=" + redis.url("redis", ""),
            "--set=redis.secret-file="
                + Files.writeString(directory.resolve("password"), Systems.SECRET));
    one = ServerProcess.start("redis-one", directory.resolve("one"), options);
    two = ServerProcess.start("redis-two", directory.resolve("two"), options);
  }

  @AfterAll
  void end() throws Exception {
    one.close();
    two.close();
    client.close();
    redis.close();
  }

  /// Runs Lua for each `key`.
  private void eachKey(String lua) {
    try (StatefulRedisConnection<String, String> connection = client.connect()) {
      connection
          .sync()
          .eval(
              "for _, key in ipairs(redis.call('KEYS', '*')) do " + lua + " end",
              ScriptOutputType.VALUE);
    }
  }

  private AutoCloseable begin(Trouble trouble) throws Exception {
    switch (trouble) {
      case NONE -> eachKey("assert(redis.call('PTTL', key) ~= -1, key .. ' has no end')");
      case KILLED -> redis.kill();
      case PAUSED -> redis.freeze(true);
      case EMPTIED -> eachKey("redis.call('DEL', key)");
      case SPOILT ->
          eachKey(
              "redis.call('SET', key, (redis.call('GET', key):gsub('name\":\"', '%0spoilt'):gsub('^[%d. ]+$', 'spoilt')), 'KEEPTTL')");
    }
    return trouble == Trouble.KILLED ? redis::start : () -> redis.freeze(false);
  }

  private static double reads(ServerProcess server, String level) throws Exception {
    return reads(server, "pin", level);
  }

  private static double reads(ServerProcess server, String of, String level) throws Exception {
    String name = "pinfold_cache_" + of + "_reads_total{level=\"" + level + "\"} ";
    return server
        .admin()
        .get("/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith(name))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
        .sum();
  }

  /// Asks without a pause until it is closed, so that the token is in all caches when it is
  /// revoked.
  private static AutoCloseable load(Http api) {
    AtomicBoolean ends = new AtomicBoolean();
    FutureTask<Boolean> asking =
        new FutureTask<>(
            () -> {
              while (!ends.get()) {
                int status = api.get("/pins/none").status();
                assertTrue(status == 404 || status == 401, "answered " + status);
              }
              return true;
            });
    Thread.startVirtualThread(asking);
    return () -> {
      ends.set(true);
      asking.get();
    };
  }

  private static String name(ServerProcess server, String cid) throws Exception {
    return server.cluster().get("/allocations/" + cid).expect(200).json().path("name").asText();
  }

  @ParameterizedTest
  @EnumSource
  void aChangeIsSeenEverywhereAfterASecond(Trouble trouble) throws Exception {
    String cid = Cids.of("cached " + trouble);
    String other = Cids.of("other " + trouble);
    String token = one.newOwner("of-" + trouble);
    double shared = reads(two, "redis");
    double near = reads(two, "process");
    Await.until(
        "both levels answer",
        () -> {
          one.cluster().post("/pins/" + cid + "?name=old").expect(200);
          assertEquals(
              List.of("old", "old", "old"),
              List.of(name(one, cid), name(two, cid), name(two, cid)));
          return reads(two, "redis") > shared && reads(two, "process") > near;
        });
    one.cluster().post("/pins/" + other + "?name=other").expect(200);
    String id =
        one.admin().get("/v1/owners/of-" + trouble + "/tokens").json().findPath("id").asText();
    String request =
        "/pins/"
            + one.pinning(token)
                .post("/pins", "{\"cid\": \"" + cid + "\"}")
                .json()
                .path("requestid")
                .asText();
    assertEquals(
        one.pinning(token).get(request).expect(200).json(), two.pinning(token).get(request).json());
    assertEquals(List.of("other", "old"), List.of(name(one, other), name(two, cid)));
    try (AutoCloseable _ = load(two.pinning(token));
        AutoCloseable _ = begin(trouble)) {
      assertEquals("other", name(two, other));
      one.cluster().post("/pins/" + cid + "?name=new").expect(200);
      assertEquals("new", name(one, cid));
      one.admin().delete("/v1/tokens/" + id);
      Thread.sleep(1_000);
      two.pinning(token).get("/pins").expect(401);
      assertEquals("new", name(two, cid));
    }
    Await.until(
        "the cache is used again",
        () -> two.admin().get("/metrics").body().contains("pinfold_cache_usable 1"));
    two.pinning(token).get("/pins").expect(401);
    assertEquals("new", name(two, cid));
    assertTrue(reads(two, "owner", "process") > 0);
  }

  @Test
  void anAlertFiresWhileRedisIsUnavailable() throws Exception {
    try (AutoCloseable _ = begin(Trouble.KILLED)) {
      Await.until("the alert fires", this::alertsOnRedis);
    }
    Await.until("the alert ends", () -> !alertsOnRedis());
  }

  private boolean alertsOnRedis() throws Exception {
    return one.admin().get("/v1/alerts").expect(200).body().contains("\"redis\"");
  }

  @Test
  void aLimitHoldsOverBoth() throws Exception {
    String token = one.newOwner("limited");
    one.admin()
        .send("PATCH", "/v1/owners/limited", "{\"requests_per_second\": " + RATE + "}")
        .expect(200);
    AtomicBoolean ends = new AtomicBoolean();
    long start = System.nanoTime();
    long passed = 0;
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<Integer>> clients =
          Stream.of(one, one, two, two)
              .map(server -> threads.submit(() -> ask(server.pinning(token), ends)))
              .toList();
      try {
        for (Trouble trouble : Trouble.values()) {
          Thread.sleep(3_000);
          try (AutoCloseable _ = begin(trouble)) {
            Thread.sleep(3_000);
          }
        }
      } finally {
        ends.set(true);
      }
      for (Future<Integer> each : clients) {
        passed += each.get();
      }
    }
    double share = passed / (RATE * (2 + (System.nanoTime() - start) / 1e9));
    System.out.println(share + " of the limit has passed");
    assertTrue(share > 0.7 && share <= 1.01, share + " of the limit");
  }

  private static int ask(Http api, AtomicBoolean ends) throws Exception {
    int passed = 0;
    while (!ends.get()) {
      Http.Answer answer = api.get("/pins/none");
      if (answer.status() != 429) {
        answer.expect(404);
        passed++;
      }
      Thread.sleep(5);
    }
    return passed;
  }
}
