package dev.pinfold.verify.tool;

import dev.pinfold.verify.notation.Tla;
import dev.pinfold.verify.protocol.Configuration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs TLC, the TLA+ model checker, in a separate JVM.
public final class Tlc {

  private static final Pattern DISTINCT = Pattern.compile("([0-9]+) distinct states found");

  private final Path directory;

  /// @param directory the working directory
  public Tlc(Path directory) {
    this.directory = directory;
  }

  /// Checks deadlock freedom, exclusion and strictness, and optionally progress under weak
  /// fairness.
  public Verdict check(Configuration configuration, boolean queued, boolean progress) {
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Command.write(directory.resolve("Locks.tla"), Tla.locks());
    Command.write(directory.resolve("Tables.tla"), Tla.tables(configuration, queued));
    Command.write(directory.resolve("Locks.cfg"), Tla.checks(configuration, progress));
    List<String> words = new ArrayList<>();
    words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    words.addAll(List.of("-XX:+UseSerialGC", "-Xmx2g"));
    if (configuration.transactions() < 3) {
      // Startup dominates the running time.
      words.add("-XX:TieredStopAtLevel=1");
    }
    words.addAll(List.of("-cp", jar().toString(), "tlc2.TLC", "-workers", "1"));
    words.addAll(List.of("-metadir", directory.resolve("states").toString()));
    words.addAll(List.of("-config", "Locks.cfg", "Locks"));
    String output = new Command(directory).run(words).output();
    return read(output);
  }

  /// Returns the location of TLC's jar.
  private static Path jar() {
    try {
      // Only the class's location is needed, so it is not initialised.
      Class<?> tlc = Class.forName("tlc2.TLC", false, Tlc.class.getClassLoader());
      return Path.of(tlc.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (ClassNotFoundException | java.net.URISyntaxException e) {
      throw new ToolFailure("TLC is not on the class path", e);
    }
  }

  private static Verdict read(String output) {
    Matcher distinct = DISTINCT.matcher(output);
    long states = -1;
    while (distinct.find()) {
      states = Long.parseLong(distinct.group(1));
    }
    if (output.contains("Model checking completed. No error has been found.")) {
      return Verdict.holds(states, "");
    }
    String violated =
        output.contains("Deadlock reached")
            ? Verdict.DEADLOCK
            : output.contains("Temporal properties were violated")
                ? Verdict.PROGRESS
                : output.contains("Invariant Exclusion is violated")
                        || output.contains("Invariant Strictness is violated")
                    ? Verdict.EXCLUSION_OR_STRICTNESS
                    : null;
    if (violated == null) {
      throw new ToolFailure("unrecognized output from TLC:\n" + output);
    }
    return new Verdict(states, violated, List.of(), "");
  }
}
