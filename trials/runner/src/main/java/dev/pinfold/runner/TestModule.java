package dev.pinfold.runner;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// A compiled Maven module that has a `target/classpath` file.
///
/// @param name the module's path below `root`
record TestModule(Path root, String name) {

  Path directory() {
    return root.resolve(name);
  }

  List<String> classPath() throws IOException {
    Path target = directory().resolve("target");
    return Stream.concat(
            Stream.of(target + "/test-classes", target + "/classes"),
            Stream.of(Files.readString(target.resolve("classpath")).split(File.pathSeparator, -1)))
        .toList();
  }

  /// Returns the JVM option files that Surefire also uses.
  List<String> jvmOptions() {
    return Stream.of(root.resolve("etc/test-jvm.options"), directory().resolve("jvm.options"))
        .filter(Files::exists)
        .map(file -> "@" + file)
        .toList();
  }

  /// Returns the jobs of these suites, for the classes whose qualified name is `selected`.
  List<Job> discover(Collection<Suite> suites, Predicate<String> selected) throws IOException {
    List<String> classes = testClasses().stream().filter(selected).toList();
    List<Job> jobs = new ArrayList<>();
    if (classes.isEmpty() || suites.isEmpty()) {
      return jobs;
    }
    List<URL> urls = new ArrayList<>();
    for (String entry : classPath()) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    ClassLoader parent = Thread.currentThread().getContextClassLoader();
    try (URLClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), parent)) {
      Thread.currentThread().setContextClassLoader(loader);
      Launcher launcher = LauncherFactory.create();
      for (String className : classes) {
        List<TestIdentifier> methods = methods(launcher, className);
        for (Suite suite : suites) {
          List<TestIdentifier> tests =
              methods.stream().filter(test -> suite.includes(test.getTags())).toList();
          // A class without tests runs in the quick suite, where it fails.
          if (!tests.isEmpty() || (methods.isEmpty() && suite == Suite.QUICK)) {
            boolean alone =
                tests.stream().anyMatch(test -> test.getTags().contains(TestTag.create("alone")));
            jobs.add(new Job(suite, this, className, tests.size(), alone));
          }
        }
      }
    } finally {
      Thread.currentThread().setContextClassLoader(parent);
    }
    return jobs;
  }

  private static List<TestIdentifier> methods(Launcher launcher, String className) {
    TestPlan plan =
        launcher.discover(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClass(className))
                .filters(EngineFilter.excludeEngines(WorkerMain.ZFS_ENGINE))
                .build());
    return plan.getRoots().stream()
        .flatMap(engine -> plan.getDescendants(engine).stream())
        .filter(test -> test.getSource().orElse(null) instanceof MethodSource)
        .toList();
  }

  /// Lists the sources, because the class files of deleted tests can remain.
  private List<String> testClasses() throws IOException {
    Path sources = directory().resolve("src/test/java");
    if (!Files.isDirectory(sources)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(sources)) {
      return files
          .map(file -> sources.relativize(file).toString())
          .filter(file -> file.endsWith("Test.java"))
          .map(file -> file.substring(0, file.lastIndexOf('.')).replace(File.separatorChar, '.'))
          .sorted()
          .toList();
    }
  }
}
