package dev.pinfold.cql.pins.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs Cassandra's `CQLSSTableWriter` in a child process, with the jars and the Java of the user's
/// installation. Cassandra needs an older Java than Pinfold, so the child's program is a source
/// file, `SsTableWriter.java`. The compiler that Cassandra includes compiles it.
///
/// The child exits when its input ends, and therefore also when this process is killed. Not
/// thread-safe.
final class WriterProcess implements AutoCloseable {

  private static final String PROGRAM = "SsTableWriter";
  private static final int LOG_LINES = 12;

  /// The packages of `java.base` that Cassandra accesses.
  private static final List<String> OPENED =
      List.of(
          "java.io",
          "java.lang",
          "java.lang.reflect",
          "java.nio",
          "java.util",
          "java.util.concurrent",
          "java.util.concurrent.atomic",
          "jdk.internal.misc",
          "jdk.internal.ref",
          "sun.nio.ch");

  private final Process process;
  private final Path log;
  private final DataOutputStream out;
  private final BufferedReader in;

  private WriterProcess(Process process, Path log) {
    this.process = process;
    this.log = log;
    this.out = new DataOutputStream(new BufferedOutputStream(process.getOutputStream(), 1 << 16));
    this.in = process.inputReader(UTF_8);
  }

  /// @throws ProblemException `cassandra_not_found`, `sstable_writer_failed`
  static WriterProcess start(LoadOptions.SsTables options, Path work) throws IOException {
    String jars = jars(options.cassandra());
    Path directory = work.resolve("writer").toAbsolutePath();
    Disk.deleteTree(directory);
    Files.createDirectories(directory);
    Path source = directory.resolve(PROGRAM + ".java");
    try (InputStream text = WriterProcess.class.getResourceAsStream(PROGRAM + ".java.txt")) {
      Files.copy(Objects.requireNonNull(text), source);
    }
    Path log = directory.resolve("output.log");
    compile(options.java(), jars, source, log);

    List<String> command = new ArrayList<>();
    command.addAll(List.of(options.java(), "-Xmx1g", "-XX:+UseSerialGC"));
    command.addAll(List.of("-XX:+ExitOnOutOfMemoryError", "-XX:+PerfDisableSharedMem"));
    command.add("-Djava.io.tmpdir=" + directory);
    command.add("-Dcassandra.storagedir=" + directory);
    OPENED.forEach(name -> command.add("--add-opens=java.base/" + name + "=ALL-UNNAMED"));
    command.addAll(List.of("-cp", directory + File.pathSeparator + jars, PROGRAM));
    WriterProcess writer =
        new WriterProcess(
            launch(new ProcessBuilder(command).redirectError(log.toFile()), log), log);
    writer.await("ready");
    return writer;
  }

  private static String jars(Path installation) throws IOException {
    List<Path> jars = new ArrayList<>();
    for (Path directory : List.of(installation, installation.resolve("lib"))) {
      if (Files.isDirectory(directory)) {
        try (Stream<Path> files = Files.list(directory.toAbsolutePath())) {
          files.filter(file -> file.toString().endsWith(".jar")).sorted().forEach(jars::add);
        }
      }
    }
    if (jars.stream()
        .noneMatch(
            jar -> jar.getFileName().toString().matches("(apache-cassandra|cassandra-all).*"))) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.CASSANDRA_NOT_FOUND,
                  "the directory is not a Cassandra installation: neither it nor its lib directory"
                      + " contains apache-cassandra-VERSION.jar")
              .with("directory", installation.toString()));
    }
    return String.join(File.pathSeparator, jars.stream().map(Path::toString).toList());
  }

  private static void compile(String java, String jars, Path source, Path log) {
    List<String> command = new ArrayList<>();
    command.addAll(List.of(java, "-XX:TieredStopAtLevel=1", "-XX:+PerfDisableSharedMem"));
    command.addAll(List.of("-cp", jars, "org.eclipse.jdt.internal.compiler.batch.Main"));
    command.addAll(List.of("-8", "-nowarn", "-proc:none", "-cp", jars, source.toString()));
    Process compiler =
        launch(
            new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()),
            log);
    if (compiler.onExit().join().exitValue() != 0) {
      throw failed(log, null);
    }
  }

  private static Process launch(ProcessBuilder builder, Path log) {
    // These options are meant for Pinfold's Java.
    builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"));
    try {
      return builder.start();
    } catch (IOException e) {
      throw failed(log, e);
    }
  }

  /// Begins an SSTable.
  ///
  /// @param variables the number of values in each row
  void begin(Path directory, List<String> types, String table, String statement, int variables) {
    try {
      out.writeByte('B');
      out.writeUTF(directory.toString());
      out.writeInt(types.size());
      for (String type : types) {
        out.writeUTF(type);
      }
      out.writeUTF(table);
      out.writeUTF(statement);
      out.writeInt(variables);
    } catch (IOException e) {
      throw failed(log, e);
    }
  }

  /// Adds rows that [RowCodec] has encoded.
  void rows(byte[] rows) {
    try {
      out.writeByte('R');
      out.writeInt(rows.length);
      out.write(rows);
    } catch (IOException e) {
      throw failed(log, e);
    }
  }

  /// Ends the SSTable, and waits until it is written.
  void end() {
    try {
      out.writeByte('E');
      out.flush();
    } catch (IOException e) {
      throw failed(log, e);
    }
    await("written");
  }

  /// Skips other lines, which are warnings of the child's JVM.
  private void await(String reply) {
    try {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (line.equals(reply)) {
          return;
        }
      }
    } catch (IOException e) {
      throw failed(log, e);
    }
    throw failed(log, null);
  }

  private static ProblemException failed(Path log, @Nullable IOException cause) {
    Problem problem =
        Problem.of(
                Problem.Kind.UNAVAILABLE,
                ErrorCodes.SSTABLE_WRITER_FAILED,
                "Cassandra's SSTable writer failed; check that the installation is Cassandra 5,"
                    + " that the Java is one that runs it, and that the disk has space")
            .with("output", lastLines(log));
    return cause == null
        ? new ProblemException(problem)
        : new ProblemException(problem.with("reason", Disk.reason(cause)), cause);
  }

  private static String lastLines(Path log) {
    try {
      List<String> lines =
          new String(Files.readAllBytes(log), UTF_8)
              .lines()
              .filter(line -> !line.startsWith("\t"))
              .toList();
      return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
    } catch (IOException e) {
      return Disk.reason(e);
    }
  }

  /// Stops the child. An SSTable that has not ended is lost.
  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
