package dev.pinfold.cassandra;

import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A ring of real nodes of the selected [Database], each a process with its own loopback address.
///
/// ```java
/// try (Ring ring = Ring.start(3, directory, RingOptions.defaults());
///     CqlSession session =
///         CqlSession.builder()
///             .addContactPoints(ring.contactPoints())
///             .withLocalDatacenter(ring.dataCentre())
///             .build()) {
///   ring.node(2).kill();
/// }
/// ```
///
/// Nodes exit with the JVM that started them, even if it is killed. A node shared by a build exits
/// with the build.
public final class Ring implements AutoCloseable {

  private static final long PAUSE_MILLIS = 100;
  private static final String SUPERUSER_MADE =
      Database.SCYLLADB.isSelected()
          ? "Created default superuser authentication record"
          : "Created default superuser role";

  private final @Nullable LoopbackBlock block;
  private final List<RingNode> nodes;
  private final List<InetSocketAddress> contactPoints;
  private final String dataCentre;
  private final RingOptions options;
  private final @Nullable Certificates certificates;
  private final Thread closeAtExit;

  private Ring(
      LoopbackBlock block,
      List<RingNode> nodes,
      RingOptions options,
      @Nullable Certificates certificates) {
    this.block = block;
    this.nodes = new CopyOnWriteArrayList<>(nodes);
    this.contactPoints = nodes.stream().map(RingNode::address).toList();
    this.dataCentre = nodes.getFirst().place().dataCentre();
    this.options = options;
    this.certificates = certificates;
    this.closeAtExit = new Thread(this::end, "end of a ring");
  }

  /// A ring without processes of its own.
  Ring(GivenCluster given) {
    this.block = null;
    this.nodes = List.of();
    this.contactPoints = given.contactPoints();
    this.dataCentre = given.dataCentre();
    this.options = RingOptions.defaults();
    this.certificates = null;
    this.closeAtExit = new Thread(this::end, "end of a ring");
  }

  /// Starts a ring; returns when all nodes answer clients and take each other for up.
  ///
  /// @param nodes how many, from 1 to 16
  /// @param directory for their files; what a former ring left in it is deleted
  /// @throws ProblemException `cassandra_ended` or `cassandra_too_slow`, with the last lines of the
  ///   log, if a node does not start; `no_java_for_cassandra` if there is no Java for it
  public static Ring start(int nodes, Path directory, RingOptions options)
      throws IOException, InterruptedException {
    Ring ring = start(nodes, directory, options, ProcessHandle.current(), List.of());
    Runtime.getRuntime().addShutdownHook(ring.closeAtExit);
    return ring;
  }

  /// Likewise, of nodes that end with another process.
  ///
  /// @param more properties of the nodes
  static Ring start(
      int nodes, Path directory, RingOptions options, ProcessHandle owner, List<String> more)
      throws IOException, InterruptedException {
    if (nodes < 1 || nodes > LoopbackBlock.MOST_NODES) {
      throw new IllegalArgumentException(
          "A ring has 1 to " + LoopbackBlock.MOST_NODES + " nodes, not " + nodes);
    }
    if (options.places().size() > nodes) {
      throw new IllegalArgumentException(
          "The options place " + options.places().size() + " nodes, but the ring has " + nodes);
    }
    Path absolute = directory.toAbsolutePath();
    Ring ring = configured(nodes, absolute, options, owner, more);
    boolean started = false;
    try {
      ring.startAll(absolute);
      started = true;
      return ring;
    } finally {
      if (!started) {
        ring.close();
      }
    }
  }

  /// The ring of that many nodes that tests share: a ring of one with all test JVMs of the Maven
  /// build, a larger one within this JVM. The first call starts it, the end of the build or JVM
  /// ends it. It has one data centre and no log-in, and syncs its commit log periodically; for runs
  /// of many minutes `-Dpinfold.cassandra.optimized=true` gives it the optimizing compiler and a
  /// larger heap. Its logs are in `target/rings`, of the root for a ring of one.
  ///
  /// With `-Dpinfold.cassandra.hosts=HOST:PORT,...`, the ring of one is that running cluster
  /// instead, and [#nodes()] is empty. `-Dpinfold.cassandra.dc` names its data centre.
  ///
  /// Tests use keyspaces of their own in it, whose names no other module uses. One that kills or
  /// pauses nodes takes a larger ring, or its own, and calls [#heal()] when it is done.
  public static Ring shared(int nodes) {
    return SharedRings.get(nodes);
  }

  /// Returns a one-node ring that only this JVM uses, for tests that drop keyspaces. For each
  /// dropped table, Cassandra flushes the tables of all keyspaces. On the node that a build shares,
  /// that would delay the truncations and schema changes of other tests.
  public static Ring scratch() {
    return SharedRings.scratch();
  }

  /// A ring of one that another JVM has started in that directory.
  static Ring join(Path directory, RingOptions options, LoopbackBlock block, ProcessHandle process)
      throws IOException {
    Path absolute = directory.toAbsolutePath();
    RingNode node = node(0, 1, block, absolute, options, ProcessHandle.current(), List.of());
    node.adopt(process);
    return new Ring(block, List.of(node), options, null);
  }

  private static Ring configured(
      int count, Path directory, RingOptions options, ProcessHandle owner, List<String> more)
      throws IOException, InterruptedException {
    LoopbackBlock block = LoopbackBlock.claim(count);
    boolean done = false;
    try {
      List<String> addresses = new ArrayList<>();
      List<String> dataCentres = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        addresses.add(block.address(i).getHostAddress());
        dataCentres.add(options.place(i).dataCentre());
      }
      for (int i = 0; i < LoopbackBlock.MOST_NODES; i++) {
        Trees.delete(directory.resolve(name(i)));
      }
      Certificates certificates =
          options.clientEncryption() == ClientEncryption.NONE
              ? null
              : Certificates.make(directory.resolve("certificates"), addresses);
      List<RingNode> nodes = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        RingNode node = node(i, count, block, directory, options, owner, more);
        node.program()
            .configure(
                new NodeFiles.Identity(
                    addresses.get(i),
                    block.nativePort(),
                    block.storagePort(),
                    addresses,
                    TokenPlan.of(i, dataCentres, options.tokens()),
                    certificates),
                options.place(i));
        nodes.add(node);
      }
      done = true;
      return new Ring(block, nodes, options, certificates);
    } finally {
      if (!done) {
        block.close();
      }
    }
  }

  private static RingNode node(
      int index,
      int count,
      LoopbackBlock block,
      Path directory,
      RingOptions options,
      ProcessHandle owner,
      List<String> more)
      throws IOException {
    NodeFiles files = new NodeFiles(directory.resolve(name(index)));
    int adminPort = block.jmxPort(index);
    NodeProgram program =
        switch (Database.selected()) {
          case CASSANDRA ->
              new CassandraProgram(
                  new NodeCommand(ServerJava.find(), ServerClassPath.load()),
                  files,
                  options,
                  adminPort,
                  count,
                  more);
          case SCYLLADB ->
              new ScyllaProgram(files, options, block.address(index).getHostAddress(), adminPort);
        };
    return new RingNode(
        name(index),
        new InetSocketAddress(block.address(index), block.nativePort()),
        options.place(index),
        files,
        program,
        options,
        owner);
  }

  static String name(int node) {
    return "node" + (node + 1);
  }

  /// Cassandra nodes are all seeds and have their tokens, so they start together. ScyllaDB nodes
  /// join through the first one.
  private void startAll(Path directory) throws IOException, InterruptedException {
    Deadline deadline = Deadline.in(options.startTimeout());
    RingNode first = nodes.getFirst();
    if (first.program() instanceof CassandraProgram cassandra) {
      ClassArchive archive = ClassArchive.of(cassandra.java());
      if (!archive.exists()) {
        Path list = directory.resolve("classes.list");
        first.launch(cassandra.command(ClassArchive.recorded(list)));
        first.awaitListening(deadline);
        archive.make(list, directory.resolve("archive.log"));
      }
    }
    for (RingNode node : nodes) {
      if (!node.isRunning()) {
        node.launch();
      }
    }

    for (RingNode node : nodes) {
      node.awaitListening(deadline);
    }
    if (nodes.size() > 1) {
      awaitUp();
    }
    if (options.authentication()) {
      awaitSuperuser(deadline);
    }
  }

  private void awaitSuperuser(Deadline deadline) throws IOException, InterruptedException {
    while (!anyLogHas(SUPERUSER_MADE)) {
      if (deadline.hasPassed()) {
        throw nodes
            .getFirst()
            .problem("no_superuser", "The nodes did not make the superuser in time.");
      }
      Thread.sleep(PAUSE_MILLIS);
    }
  }

  private boolean anyLogHas(String text) throws IOException {
    for (RingNode node : nodes) {
      if (node.log().contains(text)) {
        return true;
      }
    }
    return false;
  }

  LoopbackBlock block() {
    return Objects.requireNonNull(block, "a given cluster has no address block");
  }

  /// Where clients reach the nodes.
  public List<InetSocketAddress> contactPoints() {
    return contactPoints;
  }

  /// The data centre of the first node, which is that of all unless the options say otherwise.
  public String dataCentre() {
    return dataCentre;
  }

  /// A node; the first is 0.
  public RingNode node(int index) {
    if (nodes.isEmpty()) {
      throw new IllegalStateException(
          "This test controls a node's process. Run it without -D" + GivenCluster.HOSTS + ".");
    }
    return nodes.get(index);
  }

  /// All nodes.
  public List<RingNode> nodes() {
    return List.copyOf(nodes);
  }

  /// Adds a ScyllaDB node, and waits until it has joined. The contact points stay the same.
  public RingNode add(RingOptions.Place place) throws IOException, InterruptedException {
    int index = nodes.size();
    String host = block().address(index).getHostAddress();
    NodeFiles files = new NodeFiles(node(0).directory().resolveSibling(name(index)));
    NodeProgram program = new ScyllaProgram(files, options, host, block().jmxPort(index));
    int port = block().nativePort();
    List<String> seeds = nodes.stream().filter(RingNode::answers).map(RingNode::host).toList();
    program.configure(
        new NodeFiles.Identity(host, port, block().storagePort(), seeds, "", certificates), place);
    InetSocketAddress address = new InetSocketAddress(host, port);
    RingNode node =
        new RingNode(name(index), address, place, files, program, options, ProcessHandle.current());
    nodes.add(node);
    node.start();
    awaitUp();
    return node;
  }

  /// What clients need for connections that are encrypted; empty where they are not.
  public Optional<Certificates> certificates() {
    return Optional.ofNullable(certificates);
  }

  /// Waits until all nodes that answer take each other for up, in their latest starts.
  public void awaitUp() throws IOException, InterruptedException {
    Map<String, Integer> generations = new TreeMap<>();
    for (RingNode node : nodes) {
      if (node.answers()) {
        generations.put(node.host(), node.status().generation());
      }
    }
    await(
        "nodes_not_up",
        "Nodes do not take each other for up.",
        status -> status.up().entrySet().containsAll(generations.entrySet()));
  }

  /// Waits until all nodes that answer take the others, killed or paused, for down: about twenty
  /// seconds. Until then a write that needs those others fails after the request time-out; from
  /// then on it is refused at once.
  public void awaitDown() throws IOException, InterruptedException {
    Set<String> gone =
        nodes.stream()
            .filter(node -> !node.answers())
            .map(RingNode::host)
            .collect(Collectors.toUnmodifiableSet());
    await(
        "nodes_not_down",
        "Nodes that are gone are still taken for up.",
        status -> Collections.disjoint(status.up().keySet(), gone));
  }

  private void await(String code, String message, Predicate<NodeStatus> wanted)
      throws IOException, InterruptedException {
    Deadline deadline = Deadline.in(options.startTimeout());
    for (RingNode node : nodes) {
      while (node.answers() && !wanted.test(node.status())) {
        if (deadline.hasPassed()) {
          throw node.problem(code, message);
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    }
  }

  /// Resumes what is paused, starts what does not run, and waits until all nodes take each other
  /// for up.
  public void heal() throws IOException, InterruptedException {
    Deadline deadline = Deadline.in(options.startTimeout());
    for (RingNode node : nodes) {
      if (node.isPaused()) {
        node.resume();
      } else if (!node.isRunning()) {
        node.launch();
      }
    }
    for (RingNode node : nodes) {
      node.awaitListening(deadline);
    }
    awaitUp();
  }

  /// Kills the nodes and deletes their data; configuration and logs stay.
  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(closeAtExit);
    } catch (IllegalStateException e) {
      // The JVM is ending and the hook runs by itself; to do the same twice does no harm.
    }
    end();
  }

  private void end() {
    nodes.forEach(RingNode::kill);
    try {
      for (RingNode node : nodes) {
        node.deleteData();
      }
      if (block != null) {
        block.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException("What the ring leaves could not be deleted", e);
    }
  }
}
