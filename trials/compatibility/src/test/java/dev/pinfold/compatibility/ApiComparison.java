package dev.pinfold.compatibility;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.FinalModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChange;
import japicmp.model.JApiHasAccessModifier;
import japicmp.model.JApiMethod;
import japicmp.model.JApiParameter;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.reflect.AccessFlag;
import java.nio.file.Path;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.zip.ZipFile;

/// Finds the changes between two jars that break source or binary compatibility.
///
/// japicmp finds most of them. It does not consider pattern matching, so this class also reports
/// changes that break an exhaustive `switch` or a record pattern.
final class ApiComparison {

  private static final Set<AccessModifier> VISIBLE =
      Set.of(AccessModifier.PUBLIC, AccessModifier.PROTECTED);

  private final SortedSet<String> breaks = new TreeSet<>();

  private ApiComparison() {}

  /// Returns one line per break: the class or member, then the kind of change.
  ///
  /// @param isApi selects classes by their binary name
  static SortedSet<String> breaks(Path before, Path after, Predicate<String> isApi)
      throws IOException {
    JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
    options.setAccessModifier(AccessModifier.PROTECTED);
    options.getClassPathEntries().addAll(Jars.THIRD_PARTY);
    List<JApiClass> classes =
        new JarArchiveComparator(options)
            .compare(
                new JApiCmpArchive(before.toFile(), "before"),
                new JApiCmpArchive(after.toFile(), "after"));
    ApiComparison comparison = new ApiComparison();
    try (ZipFile oldJar = new ZipFile(before.toFile());
        ZipFile newJar = new ZipFile(after.toFile())) {
      for (JApiClass type : classes) {
        String name = type.getFullyQualifiedName();
        if (isApi.test(name) && type.getOldClass().isPresent() && isVisible(oldJar, name)) {
          comparison.addJapicmpFindings(type);
          if (type.getNewClass().isPresent()) {
            comparison.addPatternFindings(name, read(oldJar, name), read(newJar, name));
          }
        }
      }
    }
    return comparison.breaks;
  }

  /// Returns whether the class and all classes that enclose it are public or protected.
  private static boolean isVisible(ZipFile jar, String name) throws IOException {
    int nested = name.lastIndexOf('$');
    return read(jar, name).flags().has(AccessFlag.PUBLIC)
        && (nested < 0 || isVisible(jar, name.substring(0, nested)));
  }

  private static ClassModel read(ZipFile jar, String name) throws IOException {
    try (InputStream in = jar.getInputStream(jar.getEntry(name.replace('.', '/') + ".class"))) {
      return ClassFile.of().parse(in.readAllBytes());
    }
  }

  private void addJapicmpFindings(JApiClass type) {
    String name = type.getFullyQualifiedName();
    // No program can have instantiated or extended a final class without a visible constructor.
    boolean closed =
        type.getFinalModifier().getOldModifier().orElse(null) == FinalModifier.FINAL
            && type.getConstructors().stream().noneMatch(ApiComparison::wasVisible);
    IdentityHashMap<JApiCompatibility, String> elements = new IdentityHashMap<>();
    elements.put(type, name);
    if (type.getNewClass().isPresent()) {
      elements.put(type.getSuperclass(), name);
      type.getInterfaces().forEach(supertype -> elements.put(supertype, name));
      type.getFields().stream()
          .filter(field -> !wasHidden(field))
          .forEach(field -> elements.put(field, name + "#" + field.getName()));
      type.getConstructors().forEach(member -> collect(member, name + "#new", elements));
      type.getMethods().forEach(member -> collect(member, name + "#" + member.getName(), elements));
    }
    elements.forEach(
        (element, subject) -> {
          for (JApiCompatibilityChange change : element.getCompatibilityChanges()) {
            boolean compatible = change.isBinaryCompatible() && change.isSourceCompatible();
            boolean harmless = closed && change.getType().name().contains("ABSTRACT");
            if (!compatible && !harmless) {
              breaks.add(subject + " " + change.getType());
            }
          }
        });
  }

  private static boolean wasVisible(JApiHasAccessModifier member) {
    return member.getAccessModifier().getOldModifier().filter(VISIBLE::contains).isPresent();
  }

  /// Returns whether the member existed, but was private or package-private.
  private static boolean wasHidden(JApiHasAccessModifier member) {
    return member.getAccessModifier().getOldModifier().isPresent() && !wasVisible(member);
  }

  /// Adds a method or constructor with its parameters and return type, which have their own
  /// changes.
  private static void collect(
      JApiBehavior member, String name, IdentityHashMap<JApiCompatibility, String> elements) {
    if (wasHidden(member)) {
      return;
    }
    String subject = name + parameters(member);
    elements.put(member, subject);
    member.getParameters().forEach(parameter -> elements.put(parameter, subject));
    if (member instanceof JApiMethod method) {
      elements.put(method.getReturnType(), subject);
    }
  }

  private static String parameters(JApiBehavior member) {
    return member.getParameters().stream()
        .map(JApiParameter::getType)
        .map(type -> type.substring(type.lastIndexOf('.') + 1))
        .collect(Collectors.joining(",", "(", ")"));
  }

  private void addPatternFindings(String name, ClassModel before, ClassModel after) {
    List<String> oldCases = cases(before);
    List<String> newCases = cases(after);
    if (!oldCases.isEmpty()) {
      newCases.stream()
          .filter(added -> !oldCases.contains(added))
          .forEach(added -> breaks.add(name + " CASE_ADDED " + added));
    }
    if (isSealed(before) && !isSealed(after) && !after.flags().has(AccessFlag.ENUM)) {
      breaks.add(name + " NO_LONGER_SEALED");
    }
    if (!isSealed(before) && !before.flags().has(AccessFlag.FINAL) && isSealed(after)) {
      breaks.add(name + " NOW_SEALED");
    }
    if (components(before).isPresent() && !components(before).equals(components(after))) {
      breaks.add(
          name + " RECORD_COMPONENTS_NOW " + String.join(",", components(after).orElse(List.of())));
    }
  }

  private static boolean isSealed(ClassModel type) {
    return type.findAttribute(Attributes.permittedSubclasses()).isPresent();
  }

  /// Returns what an exhaustive `switch` must cover: enum constants or permitted subtypes.
  private static List<String> cases(ClassModel type) {
    if (type.flags().has(AccessFlag.ENUM)) {
      return type.fields().stream()
          .filter(field -> field.flags().has(AccessFlag.ENUM))
          .map(field -> field.fieldName().stringValue())
          .toList();
    }
    return type.findAttribute(Attributes.permittedSubclasses()).stream()
        .flatMap(attribute -> attribute.permittedSubclasses().stream())
        .map(subtype -> subtype.asSymbol().displayName())
        .toList();
  }

  /// Returns the names of a record's components; empty if the class is not a record.
  private static Optional<List<String>> components(ClassModel type) {
    return type.findAttribute(Attributes.record())
        .map(
            record -> record.components().stream().map(part -> part.name().stringValue()).toList());
  }
}
