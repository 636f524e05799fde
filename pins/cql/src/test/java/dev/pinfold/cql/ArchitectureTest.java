package dev.pinfold.cql;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The direction of dependencies between the packages of the store.
class ArchitectureTest {

  private static final String ROOT = "dev.pinfold.cql.";

  private static final JavaClasses PRODUCTION =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("dev.pinfold.cql");

  /// Each package with those it may use beside itself. All of them are listed above it, so there is
  /// no circle.
  private static final Map<String, List<String>> LAYERS = new LinkedHashMap<>();

  static {
    LAYERS.put("session", List.of());
    LAYERS.put("schema", List.of("session"));
    LAYERS.put("crash", List.of("session", "schema"));
    LAYERS.put("pins.rows", List.of("session"));
    LAYERS.put("pins.stats", List.of("session", "pins.rows"));
    LAYERS.put("pins.writers", List.of("session"));
    LAYERS.put("pins.counts", List.of("session", "pins.writers"));
    LAYERS.put("pins.lists", List.of("session", "pins.rows", "pins.writers"));
    LAYERS.put("pins.changes", List.of("session", "pins.rows", "pins.writers", "pins.counts"));
    LAYERS.put(
        "pins.load",
        List.of(
            "session",
            "pins.rows",
            "pins.writers",
            "pins.counts",
            "pins.lists",
            "pins.stats",
            "pins.changes"));
    LAYERS.put(
        "pins",
        List.of(
            "session",
            "crash",
            "pins.rows",
            "pins.writers",
            "pins.counts",
            "pins.lists",
            "pins.stats",
            "pins.changes",
            "pins.load"));
    LAYERS.put("selftest", List.of("session", "schema", "pins"));
    LAYERS.put("capacity", List.of("pins"));
  }

  static TreeSet<String> layers() {
    return new TreeSet<>(LAYERS.keySet());
  }

  @ParameterizedTest
  @MethodSource("layers")
  void aPackageUsesOnlyThoseBelowIt(String layer) {
    List<String> allowed = new ArrayList<>();
    allowed.add(ROOT + layer);
    LAYERS.getOrDefault(layer, List.of()).forEach(below -> allowed.add(ROOT + below));
    noClasses()
        .that()
        .resideInAPackage(ROOT + layer)
        .should()
        .dependOnClassesThat(
            resideInAPackage(ROOT + ".")
                .and(DescribedPredicate.not(resideInAnyPackage(allowed.toArray(String[]::new)))))
        .check(PRODUCTION);
  }

  @Test
  void thereIsNoCircle() {
    List<String> above = new ArrayList<>();
    LAYERS.forEach((layer, below) -> {
      assertEquals(List.of(), below.stream().filter(one -> !above.contains(one)).toList());
      above.add(layer);
    });
  }

  @Test
  void everyPackageIsAKnownLayer() {
    assertEquals(
        layers(),
        PRODUCTION.stream()
            .map(type -> type.getPackageName().substring(ROOT.length()))
            .collect(Collectors.toCollection(TreeSet::new)));
  }
}
