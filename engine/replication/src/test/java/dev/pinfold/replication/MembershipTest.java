package dev.pinfold.replication;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.tls.Authority;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.Replica;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.replication.link.ClusterPort;
import dev.pinfold.replication.link.Dialer;
import dev.pinfold.replication.link.Link;
import dev.pinfold.replication.link.MutualTls;
import dev.pinfold.replication.link.Topic;
import dev.pinfold.systems.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Clusters begin, change their members and their format, and end.
@Tag("members")
class MembershipTest extends OnCluster {

  @Test
  void membersAreThoseOfTheSnapshotWhenTheLogIsGone() {
    cluster.logBytes = 200_000;
    cluster.logAge = Duration.ofSeconds(1);
    cluster.startAll();
    String address = cluster.place("m4");
    cluster.start("m4");
    cluster.awaitReason("m4", "is not a member");
    assertRefused("member_exists", () -> cluster.administer(leader -> leader.add("m2", address)));
    cluster.administer(leader -> leader.add("m4", address));
    cluster.awaitWhole();
    cluster.administer(leader -> leader.remove("m1"));
    cluster.awaitReason("m1", "is not a member");
    put(0, 20);
    cluster.await("the log is gone", () -> cluster.report("m3").progress().logBytes() < 50_000);
    cluster.stopAll();

    // A majority of neither the first members nor of those in their options.
    cluster.start("m3");
    cluster.start("m4");
    put(20, 21);
    assertRefused("majority_needed", () -> cluster.administer(leader -> leader.remove("m4")));
    cluster.start("m2");
    assertAllHave(21);
  }

  @Test
  void noClusterBeginsFromTwoDatabases() {
    Database.open(cluster.database("m1")).close();
    Database.open(cluster.database("m3")).close();
    cluster.start("m1");
    cluster.start("m2");
    cluster.awaitReason("m1", "waiting for m3");
    cluster.start("m3");
    cluster.awaitReason("m1", "m1 and m3 each have an existing database");
    cluster.awaitReason("m3", "m1 and m3 each have an existing database");
  }

  @Test
  void twoEmptyMembersDoNotOutvoteTheSurvivorWhichIsRecovered() throws IOException {
    cluster.startAll();
    put(0, 5);
    assertAllHave(5);
    cluster.stopAll();
    Disk.deleteTree(directory.resolve("m1"));
    Disk.deleteTree(directory.resolve("m2"));
    List.of("m1", "m2", "m3").forEach(cluster::start);
    cluster.awaitReason("m1", "a leader of the cluster that m3 is in");
    assertRefused("directory_in_use", () -> survivor("m3"));
    cluster.stop("m3");
    assertRefused("database_replicated", () -> Database.open(cluster.database("m3")));
    try (Survivor survivor = survivor("m3")) {
      assertEquals(Set.of("m1", "m2"), survivor.examine().others().keySet());
      survivor.secede(_ -> {});
    }
    cluster.startAll();
    assertAllHave(5);
    cluster.write(
        database -> assertTrue(database.nextSequence() > 1_000_000, "no number means two commits"));
  }

  @Test
  void aSurvivorTakesAllOfItsLogAndOnlyWhenItIsToldTo() {
    cluster.election = Duration.ofSeconds(1);
    cluster.startAll();
    String leader = cluster.leader();
    Leadership old = cluster.leadership();
    cluster.cut(leader);
    assertRefused(
        "not_leader", () -> old.use(database -> database.collection("c").put("open", json("{}"))));
    cluster.stopAll();
    try (Survivor survivor = survivor(leader)) {
      assertEquals(1, survivor.examine().commit());
      try (Replica untouched = new Replica(cluster.database(leader), DatabaseOptions.DEFAULT, 0)) {
        assertEquals(0, untouched.last().last());
      }
      survivor.secede(_ -> {});
    }
    try (Database own = Database.open(cluster.database(leader))) {
      assertNotNull(own.collection("c").get("open"));
    }
  }

  private Survivor survivor(String name) {
    return new Survivor(cluster.home(name), cluster.database(name), DatabaseOptions.DEFAULT);
  }

  @Test
  void upgradeFormat_oneMemberHasNotAccepted_waitsForIt() {
    cluster.start("m1");
    cluster.start("m2");
    cluster.acceptedFormat = Engine.FORMAT;
    cluster.startAll();
    cluster.write(database -> assertFalse(database.upgradeFormat()));
    cluster.stop("m3");
    cluster.acceptedFormat = Engine.FORMAT_MAX;
    cluster.startAll();
    cluster.await(
        "the leader may upgrade",
        () -> {
          AtomicBoolean upgraded = new AtomicBoolean();
          cluster.write(database -> upgraded.set(database.upgradeFormat()));
          return upgraded.get();
        });
    cluster.read("m3", database -> assertEquals(Engine.FORMAT_MAX, database.format()));
    cluster.assertSame();
  }

  @Test
  void aFormatIsSwitchedWhenAllKnowIt() {
    cluster.format = Engine.FORMAT;
    cluster.startAll();
    int old = cluster.format++;
    for (String name : List.of("m1", "m2", "m3")) {
      cluster.stop(name);
      put(0, 3);
      assertEquals(old, cluster.report(cluster.leader()).charter().format());
      cluster.startAll();
    }
    cluster.await("it is switched", () -> cluster.report("m3").charter().format() == old + 1);
    assertAllHave(3);
    cluster.stop("m3");
    cluster.format = old;
    cluster.start("m3");
    cluster.awaitReason("m3", "upgrade Pinfold");
  }

  @Test
  void onlyWhoHasACertificateOfTheAuthorityIsAnswered() throws IOException {
    Authority ours = Authority.make(Instant.now());
    cluster.tls = certify("ours", ours, ours);
    cluster.startAll();
    Member.Leader leader = cluster.member("m1").leader();
    echo(cluster.tls.read(), leader.address(), leader.cluster());
    MutualTls foreign = certify("foreign", Authority.make(Instant.now()), ours);
    assertRefused(Link.BROKEN, () -> echo(foreign.read(), leader.address(), leader.cluster()));
    assertRefused(Link.BROKEN, () -> echo(null, leader.address(), leader.cluster()));
    assertRefused(Link.BROKEN, () -> echo(cluster.tls.read(), leader.address(), "another"));
  }

  @Test
  void tls_caRotatedWithoutRestart_rejectsSessionsOfOldCa() throws IOException {
    Authority old = Authority.make(Instant.now());
    Authority next = Authority.make(Instant.now());
    cluster.tls = certify("members", old, old);
    cluster.startAll();
    Member.Leader leader = cluster.member("m1").leader();
    try (Dialer dialer = new Dialer("test", "", certify("client", old, old).read())) {
      echoThrough(dialer, leader.address(), leader.cluster());
      certify("members", next, next).read();
      // The open connection continues.
      echoThrough(dialer, leader.address(), leader.cluster());
      dialer.redial(leader.address(), Duration.ZERO);
      assertRefused(Link.BROKEN, () -> echoThrough(dialer, leader.address(), leader.cluster()));
      certify("client", next, next).read();
      dialer.redial(leader.address(), Duration.ZERO);
      echoThrough(dialer, leader.address(), leader.cluster());
    }
  }

  @Test
  void tls_expiredOnEitherEnd_errorSaysExpired() throws IOException {
    Authority ca = Authority.make(Instant.now());
    MutualTls valid = certify("valid", ca, ca);
    MutualTls expired = certify("expired", ca, ca);
    Authority.Pair pair = ca.vouchMutually(List.of("127.0.0.1"), Instant.EPOCH);
    Files.writeString(expired.certificate(), pair.certificate());
    Files.writeString(expired.key(), pair.key());
    for (List<MutualTls> ends : List.of(List.of(valid, expired), List.of(expired, valid))) {
      int number = Ports.free();
      try (ClusterPort port =
          new ClusterPort(
              new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), number), ends.getFirst())) {
        port.start();
        ProblemException e =
            assertThrows(
                ProblemException.class,
                () -> echo(ends.getLast().read(), "127.0.0.1:" + number, ""));
        assertTrue(e.getMessage().contains("expired at 1979"), e::getMessage);
      }
    }
  }

  private static void echo(GrpcTlsConfig tls, String address, String id) {
    try (Dialer dialer = new Dialer("test", "", tls)) {
      echoThrough(dialer, address, id);
    }
  }

  private static void echoThrough(Dialer dialer, String address, String id) {
    try (Link link = dialer.open(address, Topic.TENANT, id)) {
      link.send(json("1"));
      assertArrayEquals(json("1"), link.receive(Duration.ofMinutes(1)));
    }
  }

  private MutualTls certify(String name, Authority signs, Authority trusted) throws IOException {
    MutualTls files = new MutualTls(Files.createDirectories(directory.resolve(name)));
    Authority.Pair pair = signs.vouchMutually(List.of("127.0.0.1"), Instant.now());
    Files.writeString(files.authority(), trusted.pair().certificate());
    Files.writeString(files.certificate(), pair.certificate());
    Files.writeString(files.key(), pair.key());
    return files;
  }
}
