package dev.pinfold.node;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.GeneralCodingRules.ACCESS_STANDARD_STREAMS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ArchitectureTest {

  private static final String NODE = "dev.pinfold.node";

  private static final List<String> PARTS =
      List.of(
          ".backup",
          ".denylist",
          ".feeds",
          ".member",
          ".shards",
          ".tracking",
          ".uploads",
          ".volume",
          ".webhooks");

  /// The packages from the bottom up. Those in one layer do not use each other.
  private static final List<List<String>> LAYERS =
      List.of(
          List.of(".config.value"),
          List.of(".config", ".lifecycle"),
          List.of(".log", ".metrics", ".doctor", ".listen", ".relay", ".documents"),
          List.of(".store"),
          List.of(".part"),
          List.of(".role"),
          List.of(".gateway", ".network"),
          PARTS,
          List.of(""));

  private static final JavaClasses PRODUCTION =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages(NODE);

  @Test
  @DisplayName("only the configuration and the doctor read the environment")
  void environment() {
    noClasses()
        .that()
        .resideOutsideOfPackages(NODE + ".config", NODE + ".doctor")
        .should()
        .callMethod(System.class, "getenv")
        .orShould()
        .callMethod(System.class, "getenv", String.class)
        .check(PRODUCTION);
  }

  @Test
  @DisplayName("a package uses only the packages below it")
  void layers() {
    Set<String> below = new HashSet<>();
    for (List<String> layer : LAYERS) {
      for (String name : layer) {
        noClasses()
            .that()
            .resideInAPackage(NODE + name)
            .should()
            .dependOnClassesThat(
                describe(
                    "are not below it",
                    (JavaClass used) ->
                        used.getPackageName().startsWith(NODE)
                            && !used.getPackageName().equals(NODE + name)
                            && !below.contains(used.getPackageName())))
            .check(PRODUCTION);
      }
      layer.forEach(name -> below.add(NODE + name));
    }
    assertEquals(
        below, PRODUCTION.stream().map(JavaClass::getPackageName).collect(Collectors.toSet()));
  }

  /// `Restore` is an offline command, and `ClusterMember` runs the Raft member itself. The
  /// member's metrics and status must outlive a part, which ends with a leader term.
  @Test
  @DisplayName("the core names no optional part")
  void optionalParts() {
    noClasses()
        .that()
        .resideOutsideOfPackages(PARTS.stream().map(name -> NODE + name).toArray(String[]::new))
        .and()
        .haveNameNotMatching(NODE + "\\.(Parts|Restore|ClusterMember)(\\$.*)?")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(PARTS.stream().map(name -> NODE + name).toArray(String[]::new))
        .orShould()
        .dependOnClassesThat()
        .haveNameMatching(".*\\.(Backup|Feeds|Volumes|Cluster|Shards)Resource")
        .check(PRODUCTION);
  }

  @Test
  @DisplayName("nothing prints")
  void printing() {
    noClasses().should(ACCESS_STANDARD_STREAMS).check(PRODUCTION);
  }
}
