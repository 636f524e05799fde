package dev.pinfold.lint;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/// Runs the lint of javac, Error Prone and NullAway on the sources that have changed since they
/// last passed.
///
/// In one process, with Error Prone on its class path: Maven loads it anew for each compilation,
/// which takes longer than the checks.
public final class Lint {

  private static final List<String> COMMON =
      List.of(
          "-encoding",
          "UTF-8",
          "-proc:none",
          "-implicit:none",
          "-XDcompilePolicy=simple",
          "--should-stop=ifError=FLOW",
          "--should-stop=ifNoError=FLOW",
          "-XDaddTypeAnnotationsToSymbol=true");

  private static final String ERROR_PRONE =
      "-Xplugin:ErrorProne -Xep:GuardedBy:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.pinfold";

  private static final String NULLS =
      " -Xep:NullAway:ERROR -Xep:RequireExplicitNullMarking:ERROR -XepOpt:NullAway:JSpecifyMode=true";

  private static final List<String> PRODUCT =
      List.of(
          "-Xlint:all,-processing,-serial,-path",
          ERROR_PRONE
              + NULLS
              + " -Xep:ArrayRecordComponent:OFF -Xep:StatementSwitchToExpressionSwitch:OFF"
              + " -Xep:RefactorSwitch:OFF -Xep:EnumOrdinal:OFF -Xep:NonApiType:OFF"
              + " -Xep:IntLongMath:OFF");

  /// For the quick tests: the other checks of Error Prone take most of the time.
  private static final List<String> QUICK =
      List.of(
          PRODUCT.getFirst(), ERROR_PRONE + " -XepDisableAllChecks -Xep:GuardedBy:ERROR" + NULLS);

  private static final List<String> BENCHMARKS =
      List.of("-Xlint:none", ERROR_PRONE + " -XepDisableAllWarnings" + NULLS);

  /// A test may hold a null or discard a result on purpose: only patterns that are surely bugs fail
  /// it.
  private static final List<String> TESTS =
      List.of(
          "-Xlint:none",
          ERROR_PRONE
              + " -XepDisableAllWarnings -Xep:NullAway:OFF -Xep:RequireExplicitNullMarking:OFF");

  private Lint() {}

  /// Checks modules that are compiled, and have their `target/classpath`.
  public static void main(String[] modules) throws IOException {
    boolean passed = true;
    boolean all = !Boolean.getBoolean("lint.quick");
    for (String module : modules) {
      if (all) {
        passed &= check(Path.of(module), "main", module.endsWith("/bench") ? BENCHMARKS : PRODUCT);
        passed &= check(Path.of(module), "test", TESTS);
      } else if (!module.matches("(trials|testbeds)/.*|.*/(verify|testkit)")) {
        passed &= check(Path.of(module), "main", QUICK);
      }
    }
    System.exit(passed ? 0 : 1);
  }

  private static boolean check(Path module, String kind, List<String> rules) throws IOException {
    Path target = module.resolve("target");
    Path stamp = target.resolve("lint-" + kind);
    FileTime begun = FileTime.from(Instant.now());
    List<String> files =
        changed(module.resolve("src/" + kind + "/java"), stamp.toFile().lastModified());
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
        Stream.of(
                COMMON, rules, List.of("-cp", classes, "-processorpath", target.toString()), files)
            .flatMap(List::stream)
            .toArray(String[]::new);
    // With -Werror it would stop at the first class that has a warning.
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    int status = ToolProvider.getSystemJavaCompiler().run(null, said, said, arguments);
    said.writeTo(System.err);
    if (status != 0 || (rules.contains(PRODUCT.getFirst()) && said.size() > 0)) {
      return false;
    }
    if (!rules.equals(QUICK)) {
      Files.setLastModifiedTime(Files.write(stamp, new byte[0]), begun);
    }
    return true;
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
