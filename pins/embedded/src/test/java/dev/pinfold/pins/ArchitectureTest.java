package dev.pinfold.pins;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Checks the dependencies between packages and the purity of the rules.
class ArchitectureTest {

  private static final String PINS = "dev.pinfold.pins";

  private static final JavaClasses PRODUCTION =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages(PINS);

  @Test
  void rulesKnowNothingButPins() {
    classes()
        .that()
        .resideInAnyPackage(PINS + ".rules", PINS + ".assessment")
        .should()
        .onlyDependOnClassesThat(
            resideInAnyPackage(
                PINS,
                PINS + ".assessment",
                PINS + ".rules",
                "dev.pinfold.model",
                "dev.pinfold.base",
                "dev.pinfold.base.access",
                "java.lang..",
                "java.util",
                "java.util.function",
                "java.util.stream",
                "java.time",
                "org.jspecify.annotations"))
        .check(PRODUCTION);
  }

  @Test
  void rulesAskNeitherClockNorChance() {
    noClasses()
        .that()
        .resideInAPackage(PINS + ".rules")
        .should()
        .dependOnClassesThat()
        .areAssignableTo(Clock.class)
        .orShould()
        .dependOnClassesThat()
        .haveFullyQualifiedName("java.util.Random")
        .orShould()
        .callMethod(System.class, "currentTimeMillis")
        .orShould()
        .callMethod(System.class, "nanoTime")
        .check(PRODUCTION);
  }

  @Test
  void nobodyTakesTheTimeFromTheSystem() {
    noClasses()
        .should()
        .callMethodWhere(
            new DescribedPredicate<JavaCall<?>>("reads the system's clock") {
              @Override
              public boolean test(JavaCall<?> call) {
                return call.getTargetOwner().isEquivalentTo(Instant.class)
                    && call.getName().equals("now");
              }
            })
        .check(PRODUCTION);
  }

  @Test
  void onlyOnePackageKnowsTheDocumentEngine() {
    noClasses()
        .that()
        .resideOutsideOfPackage(PINS + ".documents")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("dev.pinfold.documents..")
        .check(PRODUCTION);
  }

  @Test
  void theServiceKnowsNoStoreInParticular() {
    noClasses()
        .that()
        .resideInAPackage(PINS + ".service")
        .should()
        .dependOnClassesThat()
        .resideInAPackage(PINS + ".documents")
        .check(PRODUCTION);
  }

  @Test
  void theStoreDoesNotKnowTheService() {
    noClasses()
        .that()
        .resideInAnyPackage(PINS, PINS + ".rules", PINS + ".documents")
        .should()
        .dependOnClassesThat()
        .resideInAPackage(PINS + ".service")
        .check(PRODUCTION);
  }

  @Test
  void dependencies_betweenCorePackages_followTheDocumentedOrder() {
    List<String> order =
        List.of(
            "records",
            "names",
            "hosts",
            "allocation",
            "work",
            "requests",
            "quotas",
            "space",
            "classes",
            "reconcile",
            "egress",
            "tiers",
            "service",
            "tracking",
            "access",
            "move",
            "state",
            "jobs");
    for (int i = 0; i < order.size() - 1; i++) {
      noClasses()
          .that()
          .resideInAPackage(PINS + "." + order.get(i))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              order.stream().skip(i + 1L).map(name -> PINS + "." + name).toArray(String[]::new))
          .check(PRODUCTION);
    }
  }

  @Test
  void wiring_outsideServices_isReadOnlyByConstructors() {
    noClasses()
        .that()
        .doNotHaveSimpleName("Services")
        .should()
        .callMethodWhere(
            DescribedPredicate.describe(
                "a method looks up a collaborator",
                call -> call.getName().equals("wiring") && !call.getOrigin().isConstructor()))
        .check(PRODUCTION);
  }

  @Test
  void thereIsNoHttp() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "java.net.http..", "com.sun.net..", "io.helidon..", "dev.pinfold.http..", "java.net")
        .check(PRODUCTION);
  }
}
