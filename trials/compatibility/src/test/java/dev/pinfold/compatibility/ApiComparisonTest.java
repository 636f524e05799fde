package dev.pinfold.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The comparison reports each kind of break, and no compatible change.
class ApiComparisonTest {

  private static final String RELEASED =
      """
      public interface Port { void call(); }
      public interface Open {}
      public abstract static class Base {}
      public static final class Service { public void gone(int n) {} public void risky() {} }
      public sealed interface Shape { record Dot() implements Shape {} }
      public enum Color { RED }
      public interface Names { java.util.List<String> all(); void add(java.util.List<String> names); }
      public record Point(int x) {}
      static class Hidden { public record Inner(int x) {} }
      """;

  @TempDir Path scratch;

  @Test
  void reportsSourceAndBinaryBreaks() throws IOException {
    String broken =
        """
        public interface Port { void call(); void more(); }
        public sealed interface Open { record Only() implements Open {} }
        public abstract static class Base { public abstract void more(); }
        public static final class Service { public void risky() throws Exception {} }
        public sealed interface Shape { record Dot() implements Shape {} record Line() implements Shape {} }
        public enum Color { RED, BLUE }
        public interface Names { java.util.List<Long> all(); void add(java.util.List<Long> names); }
        public record Point(int x, int y) { public Point(int x) { this(x, 0); } }
        """;
    assertEquals(
        List.of(
            "Api$Base#more() METHOD_ABSTRACT_ADDED_TO_CLASS",
            "Api$Color CASE_ADDED BLUE",
            "Api$Names#add(List) METHOD_PARAMETER_GENERICS_CHANGED",
            "Api$Names#all() METHOD_RETURN_TYPE_GENERICS_CHANGED",
            "Api$Open NOW_SEALED",
            "Api$Point RECORD_COMPONENTS_NOW x,y",
            "Api$Port#more() METHOD_ADDED_TO_INTERFACE",
            "Api$Service#gone(int) METHOD_REMOVED",
            "Api$Service#risky() METHOD_NOW_THROWS_CHECKED_EXCEPTION",
            "Api$Shape CASE_ADDED Api$Shape$Line"),
        breaks(broken));
  }

  @Test
  void acceptsAdditionsAndInternalChanges() throws IOException {
    String extended =
        RELEASED
            .replace("void call();", "void call(); default void more() {}")
            .replace("Inner(int x)", "Inner(long y)");
    assertEquals(List.of(), breaks(extended + "public record Added() {}"));
  }

  private List<String> breaks(String members) throws IOException {
    return List.copyOf(ApiComparison.breaks(jar(RELEASED), jar(members), _ -> true));
  }

  private Path jar(String members) throws IOException {
    Path sources = Files.createTempDirectory(scratch, "sources");
    Files.writeString(sources.resolve("Api.java"), "public class Api {" + members + "}");
    return Jars.compile(sources, scratch);
  }
}
