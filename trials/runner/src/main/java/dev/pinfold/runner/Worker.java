package dev.pinfold.runner;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectInputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A child JVM that runs classes of one module and suite, one at a time.
final class Worker {
  private static final Path JDK_BIN = Path.of(System.getProperty("java.home"), "bin");

  /// Linux shares the processors evenly between sessions. In its own session, a class with many
  /// busy threads cannot starve another class's servers.
  private static final Path SETSID = Path.of("/usr/bin/setsid");

  private static final int CHECKS_PER_TIMEOUT = 10;

  private final Job first;
  private final Path directory = Files.createTempDirectory("pinfold-worker");
  private final Path address = directory.resolve("socket");
  private final Path outputFile = directory.resolve("output");
  private final ProcessBuilder.Redirect toOutput =
      ProcessBuilder.Redirect.appendTo(outputFile.toFile());
  private final ServerSocketChannel listener =
      ServerSocketChannel.open(StandardProtocolFamily.UNIX);
  private final Process process;
  private final InputStream output;
  private volatile @Nullable SocketChannel socket;

  /// Starts a JVM for `job`. The `options` override all other JVM options.
  Worker(Job job, List<String> options) throws IOException {
    first = job;
    // An interrupted run does not stop its workers. The files are deleted in reverse order.
    List.of(directory, address, outputFile).forEach(file -> file.toFile().deleteOnExit());
    listener.bind(UnixDomainSocketAddress.of(address));
    List<String> command = new ArrayList<>();
    if (Files.isExecutable(SETSID)) {
      command.add(SETSID.toString());
    }
    command.add(JDK_BIN.resolve("java").toString());
    command.addAll(job.module().jvmOptions());
    command.addAll(job.suite().jvmOptions());
    command.addAll(options);
    List<String> classPath = new ArrayList<>(job.module().classPath());
    classPath.add(System.getProperty("java.class.path"));
    command.addAll(List.of("-cp", String.join(File.pathSeparator, classPath)));
    command.addAll(List.of(WorkerMain.class.getName(), job.suite().toString(), address.toString()));
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(job.module().directory().toFile());
    // Test JVMs find their shared Cassandra node through this variable, as they do under Maven.
    builder.environment().put("MAVEN_PROJECTBASEDIR", job.module().root().toString());
    // The stages of the Snowflake emulator are local directories, which the driver rejects by
    // default.
    builder.environment().put("SNOWFLAKE_ENABLE_LOCAL_FS_STAGE", "true");
    process = builder.redirectErrorStream(true).redirectOutput(toOutput).start();
    process.getOutputStream().close();
    output = Files.newInputStream(outputFile);
  }

  boolean canRun(Job job) {
    return first.sharesJvmWith(job) && process.isAlive();
  }

  /// Runs a class and writes its output to `log`. An exit of the JVM is a failure.
  ///
  /// @param timeout the time after which the JVM is killed if no test has finished
  Result run(String className, Duration timeout, Path log)
      throws IOException, InterruptedException {
    FutureTask<Result> reply = new FutureTask<>(() -> exchange(className));
    Thread reader = Thread.ofVirtual().start(reply);
    var _ = process.onExit().thenRun(reader::interrupt);
    try {
      return awaitWithProgress(reply, timeout);
    } catch (TimeoutException _) {
      dumpThreads();
      kill();
      return Result.failure(
          className, "timed out after " + timeout.toSeconds() + " s; the log has a thread dump");
    } catch (ExecutionException e) {
      awaitExit();
      return Result.failure(
          className,
          "the JVM exited with status " + process.exitValue() + " (" + e.getCause() + ")");
    } finally {
      Files.createDirectories(log.resolve("..").normalize());
      Files.copy(output, log, StandardCopyOption.REPLACE_EXISTING);
    }
  }

  private Result awaitWithProgress(FutureTask<Result> reply, Duration timeout)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    long finished = finishedTests();
    for (int idleChecks = 1; ; idleChecks++) {
      try {
        return reply.get(timeout.toMillis() / CHECKS_PER_TIMEOUT, MILLISECONDS);
      } catch (TimeoutException e) {
        long now = finishedTests();
        if (now > finished) {
          finished = now;
          idleChecks = 0;
        } else if (idleChecks == CHECKS_PER_TIMEOUT) {
          throw e;
        }
      }
    }
  }

  private long finishedTests() throws IOException {
    try (Stream<String> lines = Files.lines(outputFile, StandardCharsets.ISO_8859_1)) {
      return lines.filter(ResultListener.FINISHED.asPredicate()).count();
    }
  }

  private Result exchange(String className) throws IOException, ClassNotFoundException {
    SocketChannel connection = socket;
    if (connection == null) {
      connection = listener.accept();
      socket = connection;
    }
    new DataOutputStream(Channels.newOutputStream(connection)).writeUTF(className);
    return (Result) new ObjectInputStream(Channels.newInputStream(connection)).readObject();
  }

  private void dumpThreads() throws IOException, InterruptedException {
    Process dump =
        new ProcessBuilder(JDK_BIN.resolve("jstack").toString(), Long.toString(process.pid()))
            .redirectErrorStream(true)
            .redirectOutput(toOutput)
            .start();
    if (!dump.waitFor(30, SECONDS)) {
      dump.destroyForcibly();
    }
  }

  private void awaitExit() throws InterruptedException {
    if (!process.waitFor(60, SECONDS)) {
      kill();
    }
  }

  private void kill() throws InterruptedException {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().waitFor();
  }

  /// Lets the JVM run its shutdown hooks and exit.
  void stop() throws IOException, InterruptedException {
    listener.close();
    SocketChannel connection = socket;
    if (connection != null) {
      connection.close();
    }
    awaitExit();
    output.close();
    for (Path file : List.of(address, outputFile, directory)) {
      Files.delete(file);
    }
  }
}
