package dev.pinfold.fleet;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.kubo.Daemon;
import dev.pinfold.fleet.kubo.DaemonCall;
import dev.pinfold.fleet.kubo.Repository;
import dev.pinfold.fleet.kubo.RpcHandler;
import dev.pinfold.fleet.kubo.Swarm;
import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.fleet.scenario.Generator;
import dev.pinfold.fleet.scenario.Scenario;
import dev.pinfold.fleet.world.AgentIo;
import dev.pinfold.model.Multihash;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Replays the RPC calls of simulated sequences on real Kubo and on the model. Before each call,
/// both get the pins, block files and providers that the simulated daemon had at that time.
@Tag("daemons")
class KuboAgreementTest {
  private static final int SEEDS = Integer.getInteger("pinfold.fleet.replayed", 30);
  private static final Set<String> COMMANDS =
      Set.of(
          "pin/add",
          "pin/rm",
          "pin/ls",
          "pin/verify",
          "refs",
          "dag/stat",
          "dag/export",
          "block/get",
          "block/stat",
          "block/put",
          "cat",
          "repo/gc");

  /// How long a call that blocks in the model must stay unanswered.
  private static final Duration BLOCKING = Duration.ofMillis(500);

  private static final byte[] NO_BODY = new byte[0];

  @Test
  void replayedCallsHaveTheSameResponsesAndEffects() throws IOException {
    Collection<DaemonCall> calls = distinctCalls();
    assertEquals(
        COMMANDS, calls.stream().map(KuboAgreementTest::command).collect(Collectors.toSet()));
    List<String> differences = new ArrayList<>();
    try (RealDaemon provider = new RealDaemon(false);
        RealDaemon plain = new RealDaemon(false);
        RealDaemon hashing = new RealDaemon(true)) {
      plain.kubo.connect(provider.kubo);
      hashing.kubo.connect(provider.kubo);
      for (DaemonCall call : calls) {
        CallResult expected = onModel(call);
        RealDaemon real = call.hashOnRead() ? hashing : plain;
        provider.setFiles(call.provided());
        real.track(call.files().keySet());
        if (command(call).equals("block/put")) {
          real.track(Set.of(Block.hash(RpcHandler.part(call.body()), 32)));
        }
        real.setPins(call.pins());
        real.setFiles(contents(call.files()));
        String response =
            real.call(
                call.call(),
                call.body(),
                expected.response().equals(CallResult.BLOCKED) ? BLOCKING : RealDaemon.TIMEOUT);
        CallResult found = CallResult.of(call, response, real.pins(), real.files());
        if (!found.equals(expected)) {
          differences.add(
              Contents.abbreviate(
                  situation(call) + "\n  model: " + expected + "\n  Kubo:  " + found));
        }
      }
    }
    System.out.println("replayed " + calls.size() + " distinct calls");
    assertEquals("", String.join("\n", differences));
  }

  private static Collection<DaemonCall> distinctCalls() throws IOException {
    List<Scenario> scenarios =
        new ArrayList<>(
            LongStream.rangeClosed(1, SEEDS)
                .mapToObj(seed -> Generator.draw(seed, Generator.Profile.LYING))
                .toList());
    for (Path file : FleetTest.sequences()) {
      scenarios.add(Scenario.parse(Files.readString(file)));
    }
    Map<String, DaemonCall> calls = new LinkedHashMap<>();
    Simulator simulator = new Simulator();
    for (Scenario scenario : scenarios) {
      simulator.run(
          scenario,
          null,
          call -> {
            if (COMMANDS.contains(command(call))
                && !RpcHandler.isOnGuard(command(call), call.call())) {
              calls.putIfAbsent(situation(call), call);
            }
          });
    }
    return calls.values();
  }

  private static String command(DaemonCall call) {
    return call.call().split("\\?", -1)[0];
  }

  /// Describes a call and the state of the DAGs that it names, or of all DAGs if it names none.
  private static String situation(DaemonCall call) {
    List<Block> named =
        Contents.BLOCKS.stream()
            .filter(block -> call.call().contains(block.cid().toString()))
            .flatMap(block -> block.dag().stream())
            .toList();
    StringJoiner text =
        new StringJoiner(" ").add(call.call()).add("HashOnRead=" + call.hashOnRead());
    for (Block block : named.isEmpty() ? Contents.BLOCKS : named) {
      Repository.BlockFile file = call.files().get(block.cid().multihash());
      text.add(
          block
              + (call.pins().contains(block) ? ":pinned" : "")
              + (call.pins().contains(block.alone()) ? ":direct" : "")
              + (call.provided().containsKey(block.cid().multihash()) ? ":provided" : "")
              + (file == null
                  ? ":missing"
                  : (file.intact() ? "" : ":corrupt" + file.data().length)
                      + (file.readable() ? "" : ":unreadable")));
    }
    return text.toString();
  }

  private static Map<Multihash, byte[]> contents(Map<Multihash, Repository.BlockFile> files) {
    Map<Multihash, byte[]> contents = new HashMap<>();
    files.forEach((hash, file) -> contents.put(hash, file.readable() ? file.data() : null));
    return contents;
  }

  private static CallResult onModel(DaemonCall call) throws IOException {
    Scheduler scheduler = new Scheduler(0, null);
    Swarm swarm = new Swarm(scheduler);
    call.provided().forEach(new Daemon(swarm, "provider")::put);
    Daemon daemon = new Daemon(swarm, "replay");
    daemon.hashOnRead = call.hashOnRead();
    daemon.disk.pins.addAll(call.pins());
    daemon.disk.files.putAll(call.files());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Thread handler = start(daemon, call.call(), call.body(), out::writeBytes);
    assertNull(scheduler.run(() -> scheduler.sleep(10 * Scheduler.SECOND)));
    String response =
        handler.isAlive()
            ? CallResult.BLOCKED
            : CallResult.summarize(
                call.call(), AgentIo.parse(new ByteArrayInputStream(out.toByteArray()), () -> {}));
    return CallResult.of(call, response, daemon.disk.pins, contents(daemon.disk.files));
  }

  private static Thread start(Daemon daemon, String call, byte[] body, Consumer<byte[]> out) {
    return daemon
        .process()
        .start(() -> new RpcHandler(daemon, new RpcHandler.Listener() {}, out).handle(call, body));
  }

  @Test
  void collectionWaitsForATransferAndBlocksLaterPins() throws Exception {
    Block stalled = Contents.named("a");
    Block local = Contents.named("e");
    Map<Multihash, byte[]> files =
        Map.of(stalled.cid().multihash(), stalled.data(), local.cid().multihash(), local.data());
    String transfer = "pin/add?recursive=true&progress=true&arg=" + stalled.cid();
    String pin = "pin/add?recursive=true&arg=" + local.cid();
    String barrier = "pin/rm?recursive=true&arg=bafkqaaa";

    Scheduler scheduler = new Scheduler(0, null);
    Daemon model = new Daemon(new Swarm(scheduler), "model");
    files.forEach(model::put);
    assertNull(
        scheduler.run(
            () -> {
              List<Thread> calls = new ArrayList<>();
              for (String call : List.of(pin, transfer, "repo/gc", pin, barrier)) {
                calls.add(start(model, call, NO_BODY, _ -> {}));
                scheduler.sleep(Scheduler.SECOND);
              }
              assertEquals(
                  List.of(false, true, true, true, true),
                  calls.stream().map(Thread::isAlive).toList());
              calls.get(1).interrupt();
              scheduler.sleep(Scheduler.SECOND);
            }));

    try (RealDaemon real = new RealDaemon(false);
        ExecutorService threads = Executors.newCachedThreadPool()) {
      real.setFiles(files);
      real.call(pin);
      Future<String> collection;
      try (BufferedReader progress =
          new BufferedReader(
              new InputStreamReader(real.open(transfer, NO_BODY, RealDaemon.TIMEOUT), UTF_8))) {
        assertTrue(progress.lines().anyMatch(line -> line.contains("Progress")));
        collection = threads.submit(() -> real.call("repo/gc"));
        // Pins succeed until the collection has asked for the lock.
        while (!real.call(pin, NO_BODY, Duration.ofSeconds(3)).equals(CallResult.BLOCKED)) {
          assertFalse(collection.isDone());
        }
        assertEquals(CallResult.BLOCKED, real.call(barrier, NO_BODY, Duration.ofSeconds(3)));
        assertFalse(collection.isDone());
      }
      collection.get();
      assertEquals(model.disk.files.keySet(), real.files().keySet());
    }
  }
}
