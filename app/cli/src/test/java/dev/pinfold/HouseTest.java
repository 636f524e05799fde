package dev.pinfold;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.state.StateImport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/// Checks the dependency rules between modules and packages for the whole repository.
class HouseTest {

  private static final Path ROOT = Path.of("..", "..").toAbsolutePath().normalize();

  private static final JavaClasses PRODUCT =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("dev.pinfold");

  /// The top-level directories, from the lowest layer to the highest.
  private static final List<String> WINGS =
      List.of("base", "testbeds", "engine", "storage", "pins", "content", "feeds", "app", "trials");

  private static final int PACKAGE_FILES_MAX = 45;

  @Test
  @DisplayName("a module depends on its own wing and on those below")
  void arrowsGoDown() throws Exception {
    Map<String, Document> modules = modules();
    Map<String, String> wings = new LinkedHashMap<>();
    modules.forEach((path, pom) -> wings.put(child(pom.getDocumentElement(), "artifactId"), path));
    List<String> upwards = new ArrayList<>();
    int arrows = 0;
    for (Map.Entry<String, Document> module : modules.entrySet()) {
      NodeList dependencies = module.getValue().getElementsByTagName("dependency");
      for (int i = 0; i < dependencies.getLength(); i++) {
        String target = wings.get(child((Element) dependencies.item(i), "artifactId"));
        if (target != null) {
          arrows++;
          if (floor(target) > floor(module.getKey())) {
            upwards.add(module.getKey() + " -> " + target);
          }
        }
      }
    }
    assertTrue(arrows > modules.size(), "dependencies were found: " + arrows);
    assertEquals(List.of(), upwards);
  }

  @Test
  @DisplayName("every module is built")
  void noModuleIsForgotten() throws Exception {
    List<String> found;
    try (Stream<Path> files = Files.find(ROOT, 4, (file, _) -> file.endsWith("pom.xml"))) {
      found =
          files
              .map(file -> ROOT.relativize(file.getParent()).toString())
              .filter(path -> WINGS.contains(path.split("/", -1)[0]) && !path.contains("target"))
              .sorted()
              .toList();
    }
    assertEquals(found, modules().keySet().stream().sorted().toList());
  }

  @Test
  @DisplayName("no package depends on itself by way of others")
  void noCircles() {
    slices().matching("dev.pinfold.(**)").should().beFreeOfCycles().check(PRODUCT);
  }

  /// `StateImport` copies the kinds that its input names.
  @Test
  void registry_outsideRecordKind_isNotAccessed() {
    noClasses()
        .that()
        .areNotAssignableTo(Registry.class)
        .and()
        .doNotBelongToAnyOf(RecordKind.class, RecordTable.class, StateImport.class)
        .and()
        .resideOutsideOfPackage("..testkit..")
        .should()
        .accessTargetWhere(
            DescribedPredicate.describe(
                "a record is accessed without a RecordKind",
                access ->
                    access.getTargetOwner().isAssignableTo(Registry.class)
                        && access.getName().matches("get|put|update|remove|list|forEach")))
        .check(PRODUCT);
  }

  @Test
  @DisplayName("a background loop restarts after an exception")
  void backgroundLoopsRestart() throws Exception {
    // Executors cancel a periodic task silently when it throws.
    Pattern bare =
        Pattern.compile(
            "\\.(unstarted|start)\\(this::run\\)|\\.schedule(AtFixedRate|WithFixedDelay)\\(");
    List<Path> found = new ArrayList<>();
    for (String module : modules().keySet()) {
      Path sources = ROOT.resolve(module).resolve("src/main/java");
      if (Files.isDirectory(sources) && !module.matches("(trials|testbeds)/.*")) {
        try (Stream<Path> files = Files.walk(sources)) {
          for (Path file : files.filter(Files::isRegularFile).toList()) {
            if (bare.matcher(Files.readString(file)).find()) {
              found.add(ROOT.relativize(file));
            }
          }
        }
      }
    }
    assertEquals(List.of(), found, "use PeriodicTask or Threads.restarting");
  }

  @Test
  void packageSize_mainOrTestSources_isWithinLimit() throws Exception {
    Map<Path, Integer> sizes = new TreeMap<>();
    for (String module : modules().keySet()) {
      Path sources = ROOT.resolve(module).resolve("src");
      if (Files.isDirectory(sources)) {
        try (Stream<Path> files = Files.walk(sources)) {
          files
              .filter(file -> file.toString().endsWith(".java"))
              .forEach(file -> sizes.merge(ROOT.relativize(file.getParent()), 1, Integer::sum));
        }
      }
    }
    assertTrue(sizes.size() > WINGS.size(), "packages were found: " + sizes);
    sizes.values().removeIf(size -> size <= PACKAGE_FILES_MAX);
    assertEquals(
        Map.of(), sizes, "split packages of over " + PACKAGE_FILES_MAX + " files by subject");
  }

  private static int floor(String module) {
    int floor = WINGS.indexOf(module.split("/", -1)[0]);
    assertTrue(floor >= 0, "a wing that this test does not know: " + module);
    return floor;
  }

  /// Returns the POM of each module in the build, by module path.
  private static Map<String, Document> modules() throws Exception {
    Map<String, Document> modules = new LinkedHashMap<>();
    NodeList names = parse(ROOT.resolve("pom.xml")).getElementsByTagName("module");
    for (int i = 0; i < names.getLength(); i++) {
      String path = names.item(i).getTextContent();
      modules.put(path, parse(ROOT.resolve(path).resolve("pom.xml")));
    }
    return modules;
  }

  private static Document parse(Path file) throws Exception {
    return DocumentBuilderFactory.newDefaultInstance().newDocumentBuilder().parse(file.toFile());
  }

  private static String child(Element element, String name) {
    for (var node = element.getFirstChild(); node != null; node = node.getNextSibling()) {
      if (node.getNodeName().equals(name)) {
        return node.getTextContent();
      }
    }
    throw new AssertionError("no " + name + " in " + element.getTextContent());
  }
}
