package dev.pinfold.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;

/// Clients of each member that repeat nothing, and would notice a change that is lost or made
/// twice, and an old answer.
final class MemberClients implements AutoCloseable {

  private final Machines machines;
  private final String token;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> clients = new ArrayList<>();
  private final AtomicLong numbers = new AtomicLong();
  private final AtomicLong answers = new AtomicLong();
  private final Set<String> kept = ConcurrentHashMap.newKeySet();
  private final Set<String> unknown = ConcurrentHashMap.newKeySet();

  /// Odd while a member is in trouble, and greater after each.
  private final AtomicIntegerArray troubles = new AtomicIntegerArray(Machines.COUNT);

  private volatile String newest;
  private volatile boolean ending;

  MemberClients(Machines machines) throws Exception {
    this.machines = machines;
    this.token = machines.server(0).newOwner("customer");
    pin(0);
    for (int i = 0; i < 2 * Machines.COUNT; i++) {
      int member = i % Machines.COUNT;
      clients.add(threads.submit(() -> work(member)));
    }
  }

  /// From now on a member may fail to answer, or no longer.
  void toggleTrouble(int member) {
    troubles.incrementAndGet(member);
  }

  private Void work(int member) throws Exception {
    for (int turn = 0; !ending; turn++) {
      int before = troubles.get(member);
      try {
        switch (turn % 4) {
          case 0 -> pin(member);
          case 1 -> replaceAndRemove(member);
          case 2 -> changeKeyed(member);
          default -> read(member);
        }
      } catch (IOException e) {
        if (before % 2 == 0 && troubles.get(member) == before) {
          throw new AssertionError("a client of m" + member + " has noticed", e);
        }
      }
      Thread.sleep(Integer.getInteger("members.pause", 200));
    }
    return null;
  }

  private String begin() {
    String cid = Cids.of("member " + numbers.incrementAndGet());
    unknown.add(cid);
    return cid;
  }

  private Http.Answer expect(int status, Http.Answer answer) throws IOException {
    if (answer.status() == 503) {
      throw new IOException(answer.toString());
    }
    answers.incrementAndGet();
    return answer.expect(status);
  }

  private String post(int member, String path, String cid) throws Exception {
    return "/pins/"
        + expect(
                202, machines.server(member).pinning(token).post(path, "{\"cid\":\"" + cid + "\"}"))
            .json()
            .path("requestid")
            .asText();
  }

  /// Makes a request that stays. Done twice, there would be two.
  void pin(int member) throws Exception {
    String cid = begin();
    newest = post(member, "/pins", cid);
    kept.add(cid);
    unknown.remove(cid);
  }

  /// Asks for the last request that any member has acknowledged.
  Void read(int member) throws Exception {
    expect(200, machines.server(member).pinning(token).get(newest));
    return null;
  }

  /// Done twice, each would find its request gone.
  private void replaceAndRemove(int member) throws Exception {
    String first = begin();
    String second = begin();
    expect(
        202,
        machines
            .server(member)
            .pinning(token)
            .delete(post(member, post(member, "/pins", first), second)));
    unknown.removeAll(List.of(first, second));
  }

  /// Done twice, one would find another version, and one no pin.
  private void changeKeyed(int member) throws Exception {
    String cid = begin();
    ServerProcess server = machines.server(member);
    String path = "/v1/owners/customer/pins/" + cid;
    expect(200, server.admin().with("If-Match", "0").send("PUT", path, "{}"));
    expect(200, server.admin().delete(path));
    unknown.remove(cid);
    expect(200, server.cluster().post("/pins/" + cid));
    expect(200, server.cluster().delete("/pins/" + cid));
  }

  /// Fails if a client has.
  void check() throws Exception {
    for (Future<?> client : clients) {
      if (client.isDone()) {
        client.get();
      }
    }
  }

  /// Ends them, and compares what there is with what they were told.
  ///
  /// @return how many answers they had
  long finish() throws Exception {
    close();
    check();
    assertExact(machines.server(0));
    return answers.get();
  }

  /// Checks that a server has each acknowledged request once, and no request that was removed.
  void assertExact(ServerProcess server) throws Exception {
    Set<String> found = new HashSet<>();
    String cursor = "";
    do {
      Http.Answer page =
          server
              .pinning(token)
              .get(
                  "/pins?limit=1000&status=queued,pinning,pinned,failed"
                      + (cursor.isEmpty() ? "" : "&cursor=" + cursor))
              .expect(200);
      page.json()
          .path("results")
          .forEach(
              one -> assertTrue(found.add(one.at("/pin/cid").asText()), () -> "twice: " + one));
      cursor = page.header("X-Next-Cursor");
    } while (!cursor.isEmpty());
    found.removeAll(unknown);
    assertEquals(kept, found);
  }

  @Override
  public void close() {
    ending = true;
    threads.close();
  }
}
