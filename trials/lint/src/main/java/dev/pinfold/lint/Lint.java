package dev.pinfold.lint;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/// Runs javac's lint, Error Prone and NullAway on the source files that have changed since they
/// last passed. Every warning is a failure.
///
/// The system property `lint.new` can name a file that lists the new sources. Other main sources
/// then get only the compiler's and the null checks, and other tests are skipped.
///
/// All modules are checked in one process, because Maven would load Error Prone again for each
/// compilation, which takes longer than the checks.
public final class Lint {

  private static final List<String> JAVAC =
      List.of(
          "-encoding",
          "UTF-8",
          "-proc:none",
          "-implicit:none",
          "-Xlint:all,-processing,-serial,-path",
          "-Xmaxwarns",
          "1000",
          "-XDcompilePolicy=simple",
          "--should-stop=ifError=FLOW",
          "--should-stop=ifNoError=FLOW",
          "-XDaddTypeAnnotationsToSymbol=true");

  /// Error Prone's default checks, except for six that conflict with the project's style.
  private static final String ERROR_PRONE =
      "-Xplugin:ErrorProne -Xep:GuardedBy:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.pinfold"
          + " -Xep:ArrayRecordComponent:OFF -Xep:StatementSwitchToExpressionSwitch:OFF"
          + " -Xep:RefactorSwitch:OFF -Xep:EnumOrdinal:OFF -Xep:NonApiType:OFF"
          + " -Xep:IntLongMath:OFF";

  private static final String NULL_CHECKS =
      " -Xep:NullAway:ERROR -Xep:RequireExplicitNullMarking:ERROR"
          + " -XepOpt:NullAway:JSpecifyMode=true";

  private static final String MAIN = ERROR_PRONE + NULL_CHECKS;

  private static final String OLD_MAIN = ERROR_PRONE + " -XepDisableAllChecks" + NULL_CHECKS;

  /// Tests are exempt from NullAway only: JUnit initializes their fields, and a test that
  /// dereferences null fails as it should.
  private static final String TEST =
      ERROR_PRONE + " -Xep:NullAway:OFF -Xep:RequireExplicitNullMarking:OFF";

  private Lint() {}

  /// Checks the given module directories. Each must be compiled and have a `target/classpath` file.
  public static void main(String[] modules) throws IOException {
    String list = System.getProperty("lint.new");
    Predicate<String> isNew =
        list == null ? _ -> true : Set.copyOf(Files.readAllLines(Path.of(list)))::contains;
    boolean passed = true;
    for (String module : modules) {
      passed &= check(Path.of(module), "main", isNew);
      passed &= check(Path.of(module), "test", isNew);
    }
    System.exit(passed ? 0 : 1);
  }

  private static boolean check(Path module, String kind, Predicate<String> isNew)
      throws IOException {
    Path target = module.resolve("target");
    Path stamp = target.resolve("lint-" + kind);
    FileTime begun = FileTime.from(Instant.now());
    List<String> files =
        changed(module.resolve("src/" + kind + "/java"), stamp.toFile().lastModified());
    boolean main = kind.equals("main");
    boolean passed = compile(target, main ? MAIN : TEST, files.stream().filter(isNew).toList());
    if (main) {
      passed &= compile(target, OLD_MAIN, files.stream().filter(isNew.negate()).toList());
    }
    if (passed && !files.isEmpty() && files.stream().allMatch(isNew)) {
      Files.setLastModifiedTime(Files.write(stamp, new byte[0]), begun);
    }
    return passed;
  }

  private static boolean compile(Path target, String rules, List<String> files) throws IOException {
    if (files.isEmpty()) {
      return true;
    }
    String classes =
        String.join(
            File.pathSeparator,
            target + "/classes",
            target + "/test-classes",
            Files.readString(target.resolve("classpath")));
    String[] arguments =
        Stream.of(JAVAC, List.of(rules, "-cp", classes, "-processorpath", target.toString()), files)
            .flatMap(List::stream)
            .toArray(String[]::new);
    // With -Werror, javac would stop at the first class that has a warning.
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    int status = ToolProvider.getSystemJavaCompiler().run(null, output, output, arguments);
    output.writeTo(System.err);
    return status == 0 && output.size() == 0;
  }

  private static List<String> changed(Path sources, long since) throws IOException {
    if (!Files.isDirectory(sources)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(sources)) {
      return files
          .filter(file -> file.toFile().lastModified() >= since)
          .map(Path::toString)
          .filter(file -> file.endsWith(".java"))
          .toList();
    }
  }
}
