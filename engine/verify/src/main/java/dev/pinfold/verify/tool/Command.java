package dev.pinfold.verify.tool;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Runs a subprocess to completion. Interrupting the calling thread kills the subprocess.
final class Command {

  /// The exit code, and standard output merged with standard error.
  record Result(int exit, String output) {}

  private final Path directory;
  private final Map<String, String> environment = new HashMap<>();

  Command(Path directory) {
    this.directory = directory;
  }

  Command with(String name, String value) {
    environment.put(name, value);
    return this;
  }

  /// Runs the command.
  ///
  /// @throws ToolFailure if it cannot be started, or this thread is interrupted
  Result run(List<String> words) {
    Path output = directory.resolve("output-" + System.nanoTime() + ".txt");
    ProcessBuilder builder =
        new ProcessBuilder(words)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().putAll(environment);
    Process process;
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new ToolFailure("cannot start " + words.getFirst(), e);
    }
    // The checker must not outlive this JVM.
    Thread end = new Thread(process::destroyForcibly);
    Runtime.getRuntime().addShutdownHook(end);
    try {
      process.getOutputStream().close();
      int exit = process.waitFor();
      return new Result(exit, new String(Files.readAllBytes(output), StandardCharsets.UTF_8));
    } catch (InterruptedException e) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      Thread.currentThread().interrupt();
      throw new ToolFailure("interrupted while running " + words.getFirst(), e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      process.destroyForcibly();
      try {
        Runtime.getRuntime().removeShutdownHook(end);
      } catch (IllegalStateException _) {
        // The JVM is shutting down, and the hook kills the process.
      }
    }
  }

  /// Runs the command and requires it to succeed.
  ///
  /// @throws ToolFailure if it fails
  Result succeed(List<String> words) {
    Result result = run(words);
    if (result.exit() != 0) {
      throw new ToolFailure(String.join(" ", words) + " failed:\n" + result.output());
    }
    return result;
  }

  static void write(Path file, String text) {
    try {
      Files.writeString(file, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
