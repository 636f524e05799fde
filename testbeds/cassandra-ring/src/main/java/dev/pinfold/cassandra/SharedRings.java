package dev.pinfold.cassandra;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The shared rings of this JVM, one per size. The one-node ring is shared by the whole build, and
/// larger rings only within the JVM.
///
/// Each ring's directory is named after its owning process, because builds and JVMs may run
/// concurrently. Directories of exited processes are deleted when the next ring starts.
final class SharedRings {

  /// For runs of many minutes: the optimizing compiler, and a heap of which tables get a good part.
  private static final String OPTIMIZED = "pinfold.cassandra.optimized";

  /// The node of a build retains the keyspaces of all suites. Each takes about 20 MB of heap even
  /// with few rows, mostly for one memtable slab per table. The heap grows only on demand.
  private static final int BUILD_HEAP_MEGABYTES = 3_072;

  private static final Path RINGS_OF_MODULE = Path.of("target", "rings");

  private static final Object LOCK = new Object();

  @GuardedBy("LOCK")
  private static final Map<Integer, Ring> RINGS = new HashMap<>();

  @GuardedBy("LOCK")
  private static @Nullable Ring scratch;

  private SharedRings() {}

  static Ring get(int nodes) {
    synchronized (LOCK) {
      return RINGS.computeIfAbsent(nodes, _ -> start(nodes, nodes == 1 ? ofBuild() : null));
    }
  }

  /// ScyllaDB starts in seconds, so each JVM has its own node.
  private static @Nullable BuildNode ofBuild() {
    return Database.CASSANDRA.isSelected() ? BuildNode.find().orElse(null) : null;
  }

  static Ring scratch() {
    synchronized (LOCK) {
      if (scratch == null) {
        scratch = start(1, new BuildNode(ProcessHandle.current(), RINGS_OF_MODULE));
      }
      return scratch;
    }
  }

  /// Where a process has the rings that end with it.
  static Path directory(Path rings, ProcessHandle process) {
    return rings.resolve(Long.toString(process.pid()));
  }

  private static Ring start(int nodes, @Nullable BuildNode ofBuild) {
    Optional<GivenCluster> given = nodes == 1 ? GivenCluster.find() : Optional.empty();
    if (given.isPresent()) {
      return new Ring(given.get());
    }
    RingOptions options = RingOptions.defaults().withCommitLogSync(CommitLogSync.PERIODIC);
    if (Boolean.getBoolean(OPTIMIZED)) {
      options = options.withOptimizingCompiler().withHeapMegabytes(2_048);
    }
    try {
      if (ofBuild != null) {
        deleteLeft(ofBuild.rings());
        return ofBuild.ring(options.withHeapMegabytes(BUILD_HEAP_MEGABYTES));
      }
      deleteLeft(RINGS_OF_MODULE);
      return Ring.start(
          nodes,
          directory(RINGS_OF_MODULE, ProcessHandle.current()).resolve("of-" + nodes),
          options);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CANCELLED, "interrupted", "The start of the ring was interrupted."),
          e);
    }
  }

  private static void deleteLeft(Path rings) throws IOException {
    if (!Files.isDirectory(rings)) {
      return;
    }
    List<Path> left;
    try (Stream<Path> directories = Files.list(rings)) {
      left = directories.filter(SharedRings::isLeft).toList();
    }
    for (Path directory : left) {
      Trees.delete(directory);
    }
  }

  private static boolean isLeft(Path directory) {
    String name = directory.getFileName().toString();
    return name.matches("\\d{1,18}") && ProcessHandle.of(Long.parseLong(name)).isEmpty();
  }
}
