package dev.pinfold.acceptance.ipfscluster;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;

/// A client that pins, renames and unpins through an IPFS Cluster REST API until it is stopped. It
/// retries each write until it is acknowledged. Its CIDs contain their content, so no daemon has to
/// fetch anything for them.
final class ClusterWriter {

  private static final long PAUSE_MILLIS = 100;

  private final int number;
  private final Map<String, String> names = new ConcurrentHashMap<>();
  private final Set<String> pinned = ConcurrentHashMap.newKeySet();
  private final Set<String> pinnedAgain = ConcurrentHashMap.newKeySet();
  private final AtomicInteger writes = new AtomicInteger();
  private final FutureTask<Map<String, String>> task = new FutureTask<>(this::run);
  private volatile Http api;
  private volatile boolean stopping;

  /// @param number distinguishes its CIDs from those of other writers, and seeds its choices
  ClusterWriter(int number, Http api) {
    this.number = number;
    this.api = api;
    Thread.ofPlatform().daemon().start(task);
  }

  void switchTo(Http other) {
    api = other;
  }

  /// Waits for this many further acknowledged writes.
  void awaitWrites(int more) throws Exception {
    int goal = writes.get() + more;
    Await.until("writer " + number + " makes progress", writes::get, done -> done >= goal);
  }

  /// Returns whether it has pinned a CID more than once, which can change the pin's peers.
  boolean hasPinnedAgain(String cid) {
    return pinnedAgain.contains(cid);
  }

  /// Finishes the current write.
  ///
  /// @return the name of each pin that must exist, by CID
  Map<String, String> stop() throws Exception {
    stopping = true;
    return task.get();
  }

  private Map<String, String> run() throws InterruptedException {
    Random random = new Random(number);
    for (int step = 0; !stopping; step++) {
      String cid = cid(random.nextInt(3) == 0 ? random.nextInt(step + 1) : step);
      if (names.containsKey(cid) && random.nextBoolean()) {
        send("DELETE", "/pins/" + cid);
        names.remove(cid);
      } else {
        if (!pinned.add(cid)) {
          pinnedAgain.add(cid);
        }
        send("POST", "/pins/" + cid + "?name=w" + step + "&replication=" + (1 + random.nextInt(2)));
        names.put(cid, "w" + step);
      }
      writes.incrementAndGet();
      Thread.sleep(PAUSE_MILLIS);
    }
    return Map.copyOf(names);
  }

  private String cid(int index) {
    byte[] content = (number + " " + index).getBytes(StandardCharsets.UTF_8);
    return Cid.v1(Cid.RAW, Multihash.of(Multihash.IDENTITY, content)).toString();
  }

  private void send(String method, String path) throws InterruptedException {
    // Only a retry may find its own earlier attempt done.
    for (boolean retry = false; ; retry = true) {
      try {
        int status = api.send(method, path, "").status();
        if (status == 200 || (retry && status == 404 && method.equals("DELETE"))) {
          return;
        }
      } catch (IOException _) {
        // The peer or the server is restarting.
      }
      Thread.sleep(PAUSE_MILLIS);
    }
  }
}
