package dev.pinfold.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.storage.Fingerprint;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.replication.link.Link;
import dev.pinfold.replication.link.MutualTls;
import dev.pinfold.systems.Poll;
import dev.pinfold.systems.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Members `m1`, `m2`… in this process, with real logs, databases and connections.
public final class TestCluster implements AutoCloseable {

  /// For what never comes; nothing passes by it.
  private static final Duration NEVER = Duration.ofMinutes(2);

  private final Path directory;
  private final SortedMap<String, String> addresses = new TreeMap<>();
  private final Map<String, InetSocketAddress> listens = new HashMap<>();
  private final Map<String, Member> running = new ConcurrentSkipListMap<>();
  private final Map<String, Readership> readers = new ConcurrentHashMap<>();
  final Network network = new Network();

  // How members are started from now on.
  Duration election = Duration.ofMillis(400);
  long logBytes = 64 << 20;
  long journalBytes;
  Duration logAge = Duration.ofDays(1);
  long checkpointRate = 1 << 30;
  Duration compareEvery = Duration.ofDays(1);
  int format = Engine.FORMAT_MAX;
  int acceptedFormat = Engine.FORMAT_MAX;
  int underWay = 4;
  MutualTls tls;

  /// Three members, not started.
  public TestCluster(Path directory) {
    this.directory = directory;
    List.of("m1", "m2", "m3").forEach(this::place);
  }

  /// Sets the election timeout of the members that start from now on.
  public TestCluster electionTimeout(Duration timeout) {
    election = timeout;
    return this;
  }

  /// Assigns an address to a member.
  String place(String name) {
    listens.put(name, new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), Ports.free()));
    try {
      addresses.put(name, network.relay(name, listens.get(name)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return addresses.get(name);
  }

  String address(String name) {
    return addresses.get(name);
  }

  Path database(String name) {
    return directory.resolve(name).resolve("database");
  }

  Path home(String name) {
    return directory.resolve(name).resolve("member");
  }

  /// Starts those that do not run, and waits until all vote.
  public TestCluster startAll() {
    addresses.keySet().stream().filter(name -> !running.containsKey(name)).forEach(this::start);
    awaitWhole();
    return this;
  }

  void start(String name) {
    start(name, addresses.keySet());
  }

  /// Starts a member whose options list only itself.
  void startAlone(String name) {
    start(name, Set.of(name));
  }

  private void start(String name, Set<String> listed) {
    SortedMap<String, String> members = new TreeMap<>(addresses);
    members.keySet().retainAll(listed);
    MemberOptions options =
        new MemberOptions(
            name,
            members,
            listens.get(name),
            tls,
            database(name),
            home(name),
            DatabaseOptions.DEFAULT,
            journalBytes,
            new MemberOptions.Tuning(
                election, logBytes, logAge, checkpointRate, compareEvery, underWay));
    int accepted = acceptedFormat;
    Tenant tenant =
        new Tenant() {
          @Override
          public Runnable begin(Tenure tenure) {
            if (tenure instanceof Readership readership) {
              readers.put(name, readership);
            }
            return () -> {};
          }

          @Override
          public int acceptedFormat() {
            return accepted;
          }

          @Override
          public void answer(Link link) {
            link.send(link.receive(NEVER));
          }
        };
    Member member = new Member(options, tenant, format);
    running.put(name, member);
    member.start();
  }

  /// Stops a member, which hands nothing on.
  public void stop(String name) {
    running.remove(name).close();
  }

  public void stopAll() {
    try (ExecutorService each = Executors.newCachedThreadPool()) {
      running.keySet().forEach(name -> each.execute(() -> stop(name)));
    }
  }

  public void cut(String name) {
    network.cut(name);
  }

  /// Takes the leader away, in one of two ways, until another one leads; then all are there again.
  public void depose(boolean stop) {
    String leader = leader();
    if (stop) {
      stop(leader);
    } else {
      cut(leader);
    }
    await("another leads", () -> !leader().equals(leader));
    heal();
    startAll();
  }

  public void heal() {
    network.heal();
  }

  /// Lets all that members send each other take so long.
  public void delay(Duration each) {
    network.delay(each);
  }

  Member member(String name) {
    return running.get(name);
  }

  Report report(String name) {
    return member(name).status().self();
  }

  /// Those that believe that they lead, the latest first.
  private List<Map.Entry<String, Leadership>> leaders() {
    List<Map.Entry<String, Leadership>> found = new ArrayList<>();
    await(
        "a member leads",
        () -> {
          running.forEach(
              (name, member) -> ifLeading(() -> found.add(Map.entry(name, member.leadership()))));
          return !found.isEmpty();
        });
    found.sort(Comparator.comparingLong(one -> -one.getValue().term()));
    return found;
  }

  /// Whether a body came to its end without `not_leader`.
  public static boolean ifLeading(Runnable body) {
    try {
      body.run();
      return true;
    } catch (ProblemException e) {
      if (!e.problem().code().equals("not_leader")) {
        throw e;
      }
      return false;
    }
  }

  public String leader() {
    return leaders().getFirst().getKey();
  }

  /// Of those that believe that they lead, the one that is most likely wrong.
  public Leadership leadership() {
    return leaders().getLast().getValue();
  }

  List<String> followers() {
    String leader = leader();
    return running.keySet().stream().filter(name -> !name.equals(leader)).toList();
  }

  /// Runs a body on the leader, and again on the next if that goes meanwhile.
  public void write(Consumer<Database> body) {
    await(
        "it is written",
        () ->
            ifLeading(
                () ->
                    leadership()
                        .use(
                            database -> {
                              body.accept(database);
                              return true;
                            })));
  }

  void administer(Consumer<Administration> body) {
    await("it is done", () -> ifLeading(() -> body.accept(member(leader()).administration())));
  }

  /// Runs a body on what a member has applied, once that is all there was at the call.
  public void read(String name, Consumer<Database> body) {
    long start = System.nanoTime();
    await(
        name + " is up to date",
        () -> {
          Readership reader = readers.get(name);
          if (reader == null || !reader.isCurrent(start) || !reader.enter()) {
            return false;
          }
          try {
            body.accept(reader.database());
          } finally {
            reader.leave();
          }
          return true;
        });
  }

  /// Fails unless all that run have the same, and that is sound.
  public void assertSame() {
    Set<Fingerprint> found = new HashSet<>();
    for (String name : running.keySet()) {
      read(
          name,
          database -> {
            found.add(database.fingerprint());
            assertEquals(List.of(), database.check(false, _ -> {}).findings(), name);
          });
    }
    assertEquals(1, found.size(), found::toString);
  }

  void awaitWhole() {
    await(
        "all are there",
        () ->
            running.values().stream()
                .allMatch(
                    member -> Set.of("versions").containsAll(member.status().alerts().keySet())));
  }

  void awaitReason(String name, String words) {
    await(name + " says " + words, () -> report(name).reason().contains(words));
  }

  public void await(String what, BooleanSupplier condition) {
    Poll.every(20, NEVER)
        .until(
            () -> what + ": " + running.keySet().stream().map(this::report).toList(),
            condition::getAsBoolean);
  }

  @Override
  public void close() throws IOException {
    heal();
    stopAll();
    network.close();
  }
}
