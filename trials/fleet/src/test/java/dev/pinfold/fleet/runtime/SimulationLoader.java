package dev.pinfold.fleet.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.AccessFlags;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Loads a private copy of Pinfold's classes, with [Rewriter] and patches applied.
public final class SimulationLoader extends ClassLoader {
  private static final String PREFIX = "dev.pinfold.";

  private final List<Patch> patches;
  private final List<String> shared;
  private final ClassFile files =
      ClassFile.of(
          ClassFile.ClassHierarchyResolverOption.of(
              ClassHierarchyResolver.ofResourceParsing(getParent()).cached()));

  /// Creates a loader that shares some classes with its caller.
  ///
  /// @param shared prefixes of class names, relative to `dev.pinfold`
  public SimulationLoader(List<Patch> patches, List<String> shared) {
    super(SimulationLoader.class.getClassLoader());
    this.patches = patches;
    this.shared = shared;
    Set<String> patched = new HashSet<>();
    for (Patch patch : patches) {
      if (!patched.add(patch.type() + "." + patch.method())) {
        throw new IllegalArgumentException(
            "cannot patch " + patch.type() + "." + patch.method() + " twice");
      }
      if (parse(PREFIX + patch.type()).methods().stream()
          .noneMatch(method -> method.methodName().equalsString(patch.method()))) {
        throw new IllegalArgumentException(
            "cannot patch " + patch.type() + ": it has no method " + patch.method());
      }
    }
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith(PREFIX)
        || shared.stream().anyMatch(prefix -> name.startsWith(PREFIX + prefix))) {
      return super.loadClass(name, resolve);
    }
    Class<?> loaded = findLoadedClass(name);
    if (loaded != null) {
      return loaded;
    }
    byte[] bytes =
        files.transformClass(
            parse(name),
            (type, element) -> {
              if (element instanceof MethodModel method && method.code().isPresent()) {
                type.withMethod(
                    method.methodName(),
                    method.methodType(),
                    method.flags().flagsMask() & ~ClassFile.ACC_SYNCHRONIZED,
                    copy -> {
                      // Jackson needs the generic signatures and the annotations.
                      method
                          .elementStream()
                          .filter(
                              part -> !(part instanceof CodeModel || part instanceof AccessFlags))
                          .forEach(copy::with);
                      copy.withCode(code -> writeBody(name, method, code));
                    });
              } else {
                type.with(element);
              }
            });
    return defineClass(name, bytes, 0, bytes.length);
  }

  private void writeBody(String type, MethodModel method, CodeBuilder code) {
    for (Patch patch : patches) {
      if (method.methodName().equalsString(patch.method()) && type.equals(PREFIX + patch.type())) {
        code.transforming(
            new Rewriter(method), rewritten -> patch.body().accept(rewritten, method));
        return;
      }
    }
    code.transform(method.code().orElseThrow(), new Rewriter(method));
  }

  private ClassModel parse(String name) {
    try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
      return files.parse(Objects.requireNonNull(in, name).readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
