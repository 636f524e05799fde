package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.scenario.Violation;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.access.AccessDecision;
import dev.pinfold.pins.access.EgressMeter;
import dev.pinfold.pins.access.EgressRecorder;
import dev.pinfold.pins.access.GatewayAccess;
import dev.pinfold.pins.access.GatewayHost;
import dev.pinfold.pins.access.ServicesReader;
import dev.pinfold.pins.access.SignedLink;
import dev.pinfold.pins.egress.AccessCleanup;
import dev.pinfold.pins.egress.Egress;
import dev.pinfold.pins.egress.EgressBatch;
import dev.pinfold.pins.egress.EgressLedger;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Services;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;

/// Gateway readers with their own count of bytes, and the invariant `egress`. They act between the
/// steps and have their own random stream, so they do not change the scenario of a seed.
final class Readers {
  /// More days than a wrong clock is off.
  private static final int DAYS = 60;

  /// A member's meter. It survives a failover, and loses batches and responses.
  private final class Member {
    final EgressMeter meter = new EgressMeter(this::deliver, world.servers.clock);
    final Map<Integer, Long> unsent = new TreeMap<>();
    final Map<Integer, Long> unapplied = new TreeMap<>();
    boolean repeating;

    void deliver(EgressBatch batch) {
      if (!repeating) {
        move(unsent, unapplied);
      }
      repeating = true;
      loseSometimes();
      new EgressRecorder(services()).accept(batch);
      move(unapplied, expected);
      delivered.add(batch);
      loseSometimes();
      repeating = false;
    }

    /// Returns false if nothing is left to send.
    boolean flush() {
      try {
        return meter.flush();
      } catch (UncheckedIOException e) {
        world.scheduler.trace(e::getMessage);
        return true;
      }
    }
  }

  private final World world;
  private final SplittableRandom random;
  private final List<Member> members;
  private final List<EgressBatch> delivered = new ArrayList<>();
  private final GatewayAccess access;

  /// The bytes that each owner number must be billed.
  private Map<Integer, Long> expected = new TreeMap<>();

  private Map<Integer, Long> backup = Map.of();

  Readers(World world, long seed) {
    this.world = world;
    this.random = new SplittableRandom(seed).split();
    this.members = Arrays.asList(new Member(), new Member());
    ServicesReader store =
        new ServicesReader() {
          @Override
          public <T> T read(Function<Services, T> lookup) {
            return lookup.apply(services());
          }
        };
    this.access =
        new GatewayAccess(
            store, members.getFirst().meter, false, Duration.ZERO, world.servers.clock);
  }

  private Services services() {
    return world.servers.running.getFirst().services();
  }

  private static void move(Map<Integer, Long> from, Map<Integer, Long> to) {
    from.forEach((owner, bytes) -> to.merge(owner, bytes, Long::sum));
    from.clear();
  }

  private void loseSometimes() {
    if (random.nextInt(4) == 0) {
      throw new UncheckedIOException(new IOException("an egress batch or its response is lost"));
    }
  }

  /// Reads a requested root. The member may then flush or crash, or an old batch may arrive again.
  void act() {
    int index = random.nextInt(members.size());
    Member member = members.get(index);
    List<Clients.Accepted> requests = world.clients.requests();
    if (!requests.isEmpty()) {
      int chosen = random.nextInt(requests.size());
      read(member, requests.get(chosen), chosen % 2 == 1);
    }
    int event = random.nextInt(16);
    if (event == 0) {
      members.set(index, new Member());
    } else if (event == 1 && !delivered.isEmpty()) {
      new EgressRecorder(services()).accept(delivered.get(random.nextInt(delivered.size())));
    } else if (event < 8) {
      member.flush();
      cleanUp();
    }
  }

  /// @param linked whether the reader follows the link of the request's owner
  private void read(Member member, Clients.Accepted request, boolean linked) {
    Block root = request.root();
    Owner owner = linked ? services().owners().find(request.owner()) : null;
    String link = owner == null ? null : SignedLink.unsigned(owner.number());
    if (access.admit(GatewayHost.COMMON, root.cid(), List.of(), null, link)
        instanceof AccessDecision.Grant grant) {
      member.meter.served(grant);
      member.meter.sent(grant, root.dagBytes());
      member.unsent.merge(
          owner == null ? grant.payer() : owner.number(), root.dagBytes(), Long::sum);
    }
  }

  private void cleanUp() {
    AccessCleanup cleanup =
        new AccessCleanup(
            services().store(), services().registry(), KeyRange.ALL, services().clock());
    while (cleanup.step()) {
      // Each call reads one page.
    }
  }

  void backUp() {
    backup = new TreeMap<>(expected);
  }

  void restore() {
    expected = new TreeMap<>(backup);
    members.replaceAll(_ -> new Member());
    delivered.clear();
  }

  /// Stops the members cleanly, and compares the ledger with the readers' count.
  void check() {
    for (Member member : members) {
      while (member.flush()) {
        // A lost batch is repeated.
      }
      move(member.unsent, expected);
      move(member.unapplied, expected);
    }
    EgressLedger ledger = new EgressLedger(services().registry());
    LocalDate today = LocalDate.now(world.scheduler.clock());
    for (int owner : services().owners().numbers().toArray()) {
      long billed =
          Egress.sum(ledger.days(owner, today.minusDays(DAYS), today.plusDays(DAYS)).values())
              .bytes();
      long read = expected.getOrDefault(owner, 0L);
      if (billed != read) {
        throw new Violation(
            "egress",
            "owner %d is billed for %d bytes, but readers got %d".formatted(owner, billed, read));
      }
    }
    cleanUp();
    RecordKind.PIN_ACCESS.forEach(
        services().registry(),
        (cid, _) -> {
          if (world.servers.store.pin(Cid.parse(cid)) == null) {
            throw new Violation("egress", "the removed pin " + cid + " has an access count");
          }
        });
  }
}
