package dev.pinfold.node.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Sha256;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.metrics.NodeMetrics;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.ChangeWatch;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.move.Move;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.move.Phase;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.Tokens;
import dev.pinfold.pins.usage.UsageChange;
import dev.pinfold.pins.usage.UsageCounters;
import dev.pinfold.systems.Poll;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Switches from the embedded store to a keyspace and back.
@Tag("cassandra")
@Tag("scylladb")
class StoreSwitchTest {

  private static final Clock CLOCK = Clock.systemUTC();
  private static final int OWNERS = 50;

  /// The calls of the registries and of the source's usage counters since the full comparison.
  private final AtomicInteger calls = new AtomicInteger();

  private final LocalDate today = UsageChange.dayOf(CLOCK.instant());

  /// Runs once, after all records and all usage have been compared.
  private @Nullable Runnable lateWrites;

  @TempDir Path directory;

  private Backends server(String name) {
    InetSocketAddress node = Ring.shared(1).contactPoints().getFirst();
    Map<String, String> settings =
        Map.of(
            "data",
            directory.resolve(name).toString(),
            "cql.keyspace",
            "node_switch_" + ProcessHandle.current().pid(),
            "cql.hosts",
            node.getAddress().getHostAddress() + ":" + node.getPort(),
            "cql.development",
            "true",
            "cql.connect-timeout",
            "1m",
            "cql.request-timeout",
            "2m",
            "cql.attempt-timeout",
            "1m");
    return new Backends(NodeConfig.read(null, Map.of(), settings), new NodeMetrics(), CLOCK);
  }

  /// Returns a proxy that passes each method's name and result to `after`.
  private <T> T observe(
      Class<T> type, T target, BiFunction<String, @Nullable Object, @Nullable Object> after) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              try {
                return after.apply(method.getName(), method.invoke(target, arguments));
              } catch (InvocationTargetException e) {
                throw Objects.requireNonNull(e.getCause());
              }
            }));
  }

  private <T> T counted(Class<T> type, T target) {
    return observe(
        type,
        target,
        (_, result) -> {
          calls.incrementAndGet();
          return result;
        });
  }

  private Backend observed(Backend backend) {
    MovablePinStore pins =
        observe(
            MovablePinStore.class,
            backend.pins(),
            (_, result) ->
                switch (result) {
                  case UsageCounters usage -> counted(UsageCounters.class, usage);
                  case ChangeWatch watch ->
                      observe(ChangeWatch.class, watch, (_, _) -> writeLate());
                  case null, default -> result;
                });
    return new Backend(backend.name(), pins, counted(Registry.class, backend.registry()));
  }

  private @Nullable Object writeLate() {
    if (lateWrites != null) {
      lateWrites.run();
      lateWrites = null;
      calls.set(0);
    }
    return null;
  }

  private static Owners owners(Backend backend) {
    return new Owners(backend.registry(), CLOCK, new SecureRandom());
  }

  private static void pinBriefly(Backend backend, int owner) {
    Instant now = CLOCK.instant();
    RequestId id = RequestId.of(now.toEpochMilli(), owner, 1);
    var peers = Allocator.fixed(List.of("a"), List.of("a"));
    var cid = Cid.v1(Cid.RAW, Multihash.of(0x12, Sha256.of("pin " + owner)));
    backend
        .pins()
        .apply(
            new Command.Want(
                cid, id, true, new PinSpec.Builder().replication(1, 1).build(), now, peers, null))
        .orThrow();
    // The removal is dated differently, so that the request leaves only pin-seconds behind.
    long second = CLOCK.instant().getEpochSecond();
    Poll.every(100, Duration.ofMinutes(1))
        .until("the next second", () -> CLOCK.instant().getEpochSecond() > second);
    backend.pins().apply(new Command.Release(cid, owner, null, peers, null, null)).orThrow();
  }

  private List<UsageChange> usage(Backend backend, int owner) {
    return backend.pins().usage().read(owner, today, today.plusDays(1)).changes();
  }

  @Test
  void switchCopiesOnlyTheChangesAfterItsComparison() {
    try (Backends first = server("first");
        Backends second = server("second")) {
      Backend embedded = first.configured();
      String ledger = "{\"since\":\"%s\",\"first_open\":\"%s\"}".formatted(today, today);
      embedded.registry().put("server", "usage-ledger", ledger.getBytes(StandardCharsets.UTF_8));
      for (int i = 1; i <= OWNERS; i++) {
        owners(embedded).create("owner" + i, Quota.UNLIMITED);
      }
      Backend cql = first.open("cql");
      try (Mover mover = Mover.start(observed(embedded), _ -> observed(cql), CLOCK)) {
        mover.begin("cql", 0);
        Poll.every(200, Duration.ofMinutes(2))
            .until(
                "the migration is ready",
                mover::status,
                status -> status.state().phase() == Phase.READY);

        assertSwitch(() -> mover.tell(Move::switchOver), embedded, cql, 1);
        // The changes come from another server of the keyspace.
        assertSwitch(() -> mover.tell(Move::back), second.open("cql"), embedded, 3);
      }
    }
  }

  /// Writes to the source before and after the comparison.
  ///
  /// @param owner the first of two owners to change
  private void assertSwitch(Runnable command, Backend source, Backend target, int owner) {
    Tokens.Issued revoked = owners(source).tokens().issue("owner1", "", null, null);
    String stale = owners(target).tokens().issueForServer("stale", "read", null).text();
    pinBriefly(source, owner);
    lateWrites =
        () -> {
          assertEquals(
              revoked.token().hash(),
              owners(target).tokens().require(revoked.token().id(), null).hash());
          owners(source).tokens().revoke(revoked.token().hash());
          owners(source).change("owner" + owner, Quota.UNLIMITED, true);
          owners(source).create("late" + owner, Quota.UNLIMITED);
          pinBriefly(source, owner + 1);
        };

    command.run();

    assertNull(lateWrites);
    assertTrue(calls.get() < OWNERS, calls + " calls after the comparison");
    assertTrue(owners(target).require("owner" + owner).suspended());
    assertEquals(owners(source).list("", 2 * OWNERS), owners(target).list("", 2 * OWNERS));
    assertNull(owners(target).tokens().authenticate(revoked.text()));
    assertNull(owners(target).tokens().authenticate(stale));
    for (int charged : List.of(owner, owner + 1)) {
      assertNotEquals(usage(source, OWNERS), usage(source, charged));
      assertEquals(usage(source, charged), usage(target, charged));
    }
  }
}
