package dev.pinfold.cassandra;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/// The Cassandra node shared by all test JVMs of a build. The first JVM that needs it starts it,
/// and writes its address to a file for the others.
///
/// @param build the build process; the node exits with it
/// @param rings the directory that contains the rings of all builds
record BuildNode(ProcessHandle build, Path rings) {

  /// Maven's script tells all children of Maven where the build is.
  private static final String ROOT = "MAVEN_PROJECTBASEDIR";

  /// It is never started again, so it need not have its schema and system tables on disk after each
  /// change of them: that is a third of the cost of its start, and two thirds of that of tables.
  private static final List<String> NOT_KEPT =
      List.of("-Dcassandra.test.flush_local_schema_changes=false", "-Dcassandra.unsafesystem=true");

  private static final String FILE = "node.properties";
  private static final String BLOCK = "block";
  private static final String NATIVE_PORT = "native-port";
  private static final String STORAGE_PORT = "storage-port";
  private static final String PROCESS = "process";

  /// That of the Maven that has forked this JVM, if one has.
  static Optional<BuildNode> find() {
    String root = System.getenv(ROOT);
    if (root == null) {
      return Optional.empty();
    }
    return Stream.iterate(
            ProcessHandle.current().parent(), Optional::isPresent, each -> each.get().parent())
        .flatMap(Optional::stream)
        .filter(BuildNode::isJava)
        .findFirst()
        .map(maven -> new BuildNode(maven, Path.of(root, "target", "rings")));
  }

  private static boolean isJava(ProcessHandle process) {
    return process.info().command().filter(command -> command.endsWith("/java")).isPresent();
  }

  /// The ring that has only this node. Waits while another JVM starts it.
  Ring ring(RingOptions options) throws IOException, InterruptedException {
    Path directory = Files.createDirectories(SharedRings.directory(rings, build));
    try (FileChannel file =
            FileChannel.open(
                directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock _ = file.lock()) {
      Optional<Ring> running = running(directory, options);
      if (running.isPresent()) {
        return running.get();
      }
      preserveLogs(directory);
      Ring ring = Ring.start(1, directory, options, build, NOT_KEPT);
      tell(directory, ring);
      return ring;
    }
  }

  /// Moves the logs of a node that has exited, because its replacement would delete them.
  private static void preserveLogs(Path directory) throws IOException {
    Path logs = new NodeFiles(directory.resolve(Ring.name(0))).logs();
    if (Files.exists(logs)) {
      Files.move(logs, Files.createTempDirectory(directory, "exited-").resolve("logs"));
    }
  }

  private static Optional<Ring> running(Path directory, RingOptions options) throws IOException {
    Path file = directory.resolve(FILE);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    Properties told = new Properties();
    try (Reader in = Files.newBufferedReader(file)) {
      told.load(in);
    }
    Optional<ProcessHandle> process =
        ProcessHandle.of(Long.parseLong(told.getProperty(PROCESS))).filter(ProcessHandle::isAlive);
    if (process.isEmpty()) {
      return Optional.empty();
    }
    LoopbackBlock block =
        LoopbackBlock.taken(
            Integer.parseInt(told.getProperty(BLOCK)),
            Integer.parseInt(told.getProperty(NATIVE_PORT)),
            Integer.parseInt(told.getProperty(STORAGE_PORT)));
    return Optional.of(Ring.join(directory, options, block, process.get()));
  }

  private static void tell(Path directory, Ring ring) throws IOException {
    Properties told = new Properties();
    told.setProperty(BLOCK, Integer.toString(ring.block().number()));
    told.setProperty(NATIVE_PORT, Integer.toString(ring.block().nativePort()));
    told.setProperty(STORAGE_PORT, Integer.toString(ring.block().storagePort()));
    told.setProperty(
        PROCESS, Long.toString(ring.node(0).process().map(ProcessHandle::pid).orElseThrow()));
    try (Writer out = Files.newBufferedWriter(directory.resolve(FILE))) {
      told.store(out, null);
    }
  }
}
