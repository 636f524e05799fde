package dev.pinfold.verify.nodes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.ReadView;
import dev.pinfold.systems.Scale;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/// The engine's own tests, as they are compiled, on shards that balance by
/// themselves: wherever they open a database, they get the cluster's.
///
/// These tests cause no faults, and replication is most of their cost, so only the soak run
/// replicates the shards.
@Tag("shards")
@Tag("soak")
public final class EngineOnShardsTest {
  private static final String TESTS = "dev.pinfold.documents.";

  /// What is about the files, the feed, the options or the insides of one database; and names of
  /// counters, which are shorter on shards.
  private static final Set<String> LEFT_OUT =
      Set.of(
          "theFeedTellsEveryCommitInOrder",
          "aDirectoryIsOpenOnce",
          "aCheckpointOpensAsADatabase",
          "theCacheTellsWhatItHad",
          "figure_recordTooLargeForTheRecordCache_countsBlockCacheHits",
          "limitsAreNamed",
          "everythingIsThereAfterReopening",
          "aDatabaseOfFormat1IsRead",
          "theDatabaseIsTheModelAtLength",
          "scansAreThoseOfASortedList",
          "aScanGoesOnWhileOthersWrite",
          "aCommitMayHaveNothingButCounters",
          "aFailedWriteChangesNothing",
          "namesHaveBounds");

  private static Nodes nodes;
  private static Path last;

  @BeforeAll
  static void start(@TempDir Path directory) {
    nodes =
        new Nodes(
            directory,
            Scale.of(2, 4),
            Scale.of(3, 8),
            "replicas=" + Scale.of(1, 3),
            "balances=true");
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  /// In the place of [Database#open(Path)]: it is empty, unless it is the same as before.
  public static Database open(Path directory) {
    Database database = nodes.connect().database();
    if (!directory.equals(last)) {
      last = directory;
      database.collections().forEach(name -> database.collection(name).drop());
      Map<String, Long> counters = new HashMap<>();
      try (ReadView view = database.readView()) {
        view.counters("", counters::put);
      }
      database.transact(
          transaction -> {
            counters.forEach((name, value) -> transaction.add(name, -value));
            return true;
          });
    }
    return database;
  }

  public static Database open(Path directory, DatabaseOptions options) {
    return open(directory);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DatabaseTest",
        "RandomDocumentsTest",
        "MemberOrderTest",
        "UnwrittenPathsTest",
        "SparseIndexTest",
        "UniqueIndexTest",
        "IndexCursorTest",
        "ExpiryTest",
        "CountersTest",
        "query.RandomQueriesTest",
        "query.IndexedAnswersTest"
      })
  void passes(String test) throws ClassNotFoundException {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    PostDiscoveryFilter wanted =
        each ->
            FilterResult.includedIf(
                !(each.getSource().orElse(null) instanceof MethodSource method
                    && LEFT_OUT.contains(method.getMethodName())));
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(
                    DiscoverySelectors.selectClass(new Redirecting().loadClass(TESTS + test)))
                .filters(wanted, EngineFilter.includeEngines("junit-jupiter"))
                .build(),
            listener);
    TestExecutionSummary summary = listener.getSummary();
    System.out.println(
        test
            + ": "
            + summary.getTestsSucceededCount()
            + " of "
            + summary.getTestsStartedCount()
            + " pass on shards");
    AssertionError failures =
        new AssertionError(
            summary.getFailures().stream()
                .map(failure -> failure.getTestIdentifier().getDisplayName())
                .toList());
    summary.getFailures().forEach(failure -> failures.addSuppressed(failure.getException()));
    if (!summary.getFailures().isEmpty()) {
      throw failures;
    }
    assertTrue(summary.getTestsSucceededCount() > 0);
  }

  /// Loads the engine's tests with their calls of `Database.open` turned here.
  private static final class Redirecting extends ClassLoader {
    Redirecting() {
      super(EngineOnShardsTest.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (!name.startsWith(TESTS) || !name.matches(".*(Test|MongoRules)(\\$.*)?")) {
        return super.loadClass(name, resolve);
      }
      Class<?> known = findLoadedClass(name);
      if (known != null) {
        return known;
      }
      try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
        ClassFile files = ClassFile.of();
        byte[] bytes =
            files.transformClass(
                files.parse(in.readAllBytes()),
                ClassTransform.transformingMethodBodies(
                    (code, element) -> {
                      if (element instanceof InvokeInstruction call
                          && call.name().equalsString("open")
                          && call.owner().asInternalName().endsWith("documents/Database")) {
                        code.invokestatic(
                            ClassDesc.of(EngineOnShardsTest.class.getName()),
                            "open",
                            call.typeSymbol());
                      } else {
                        code.with(element);
                      }
                    }));
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }
}
