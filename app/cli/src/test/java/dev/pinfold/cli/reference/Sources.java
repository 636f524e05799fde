package dev.pinfold.cli.reference;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.ImportTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/// The syntax trees of the product's main sources, indexed by class and by called method.
///
/// Errors and metrics are declared where they are produced, and many are produced only on ZFS, on
/// CQL or after a failure. The sources are therefore the only complete list. They are parsed but
/// not type-checked, which is much faster, so names are resolved by scope and imports alone.
final class Sources {

  private static final Pattern MODULE = Pattern.compile("<module>(.+?)</module>");
  private static final Pattern NOT_SHIPPED =
      Pattern.compile("(trials|testbeds)/.*|.*/(verify|testkit)");

  private final Map<String, TreePath> classes = new HashMap<>();
  private final Map<String, List<TreePath>> calls = new HashMap<>();
  private final List<TreePath> strings = new ArrayList<>();
  private final Trees trees;

  private Sources(Trees trees) {
    this.trees = trees;
  }

  /// Parses the shipped modules of the checkout at `root`.
  static Sources parse(Path root) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager files =
        compiler.getStandardFileManager(null, Locale.ROOT, StandardCharsets.UTF_8)) {
      JavacTask task =
          (JavacTask)
              compiler.getTask(
                  null, files, null, null, null, files.getJavaFileObjectsFromPaths(files(root)));
      Sources sources = new Sources(Trees.instance(task));
      task.parse().forEach(sources::index);
      return sources;
    }
  }

  private static List<Path> files(Path root) throws IOException {
    List<Path> files = new ArrayList<>();
    for (var module :
        MODULE.matcher(Files.readString(root.resolve("pom.xml"))).results().toList()) {
      Path directory = root.resolve(module.group(1)).resolve("src/main/java");
      if (!NOT_SHIPPED.matcher(module.group(1)).matches() && Files.isDirectory(directory)) {
        try (Stream<Path> found = Files.walk(directory)) {
          found.filter(file -> file.toString().endsWith(".java")).sorted().forEach(files::add);
        }
      }
    }
    return files;
  }

  private void index(CompilationUnitTree unit) {
    new TreePathScanner<@Nullable Void, String>() {
      @Override
      public @Nullable Void visitClass(ClassTree type, String outer) {
        String name = outer + "." + type.getSimpleName();
        classes.put(name, getCurrentPath());
        return super.visitClass(type, name);
      }

      @Override
      public @Nullable Void visitMethodInvocation(MethodInvocationTree call, String outer) {
        calls.computeIfAbsent(name(call), _ -> new ArrayList<>()).add(getCurrentPath());
        return super.visitMethodInvocation(call, outer);
      }

      @Override
      public @Nullable Void visitLiteral(LiteralTree literal, String outer) {
        if (literal.getValue() instanceof String) {
          strings.add(getCurrentPath());
        }
        return null;
      }
    }.scan(unit, String.valueOf(unit.getPackageName()));
  }

  /// Returns the name of the called method.
  static String name(MethodInvocationTree call) {
    return call.getMethodSelect() instanceof MemberSelectTree select
        ? select.getIdentifier().toString()
        : call.getMethodSelect().toString();
  }

  /// Returns the expression before the method name, or null for an unqualified call.
  static @Nullable Tree receiver(MethodInvocationTree call) {
    return call.getMethodSelect() instanceof MemberSelectTree select
        ? select.getExpression()
        : null;
  }

  /// Returns the class with the given qualified name.
  TreePath type(String name) {
    return Objects.requireNonNull(classes.get(name), name);
  }

  /// Returns the doc comment of a declaration on one line.
  String comment(TreePath declaration) {
    return trees.getDocComment(declaration).strip().replaceAll("\\s+", " ");
  }

  /// Returns all string literals.
  List<TreePath> strings() {
    return strings;
  }

  /// Returns all calls of methods with this name, in any class.
  List<TreePath> calls(String name) {
    return calls.getOrDefault(name, List.of());
  }

  /// Returns the calls of a method. Overloads are told apart only by their number of parameters.
  List<TreePath> callers(TreePath method) {
    MethodTree declared = (MethodTree) method.getLeaf();
    return calls(declared.getName().toString()).stream()
        .filter(
            at ->
                ((MethodInvocationTree) at.getLeaf()).getArguments().size()
                        == declared.getParameters().size()
                    && isCallOf(at, method))
        .toList();
  }

  private boolean isCallOf(TreePath at, TreePath method) {
    MethodInvocationTree call = (MethodInvocationTree) at.getLeaf();
    Tree receiver = receiver(call);
    TreePath owner = receiver == null ? owner(at, name(call)) : type(at, receiver);
    if (owner != null) {
      return owner.equals(method.getParentPath());
    }
    // The type of a receiver variable is unknown, so accept any from which the method is visible.
    Set<Modifier> modifiers = ((MethodTree) method.getLeaf()).getModifiers().getFlags();
    return receiver != null
        && !modifiers.contains(Modifier.STATIC)
        && (modifiers.contains(Modifier.PRIVATE)
            ? at.getCompilationUnit().equals(method.getCompilationUnit())
            : modifiers.contains(Modifier.PUBLIC) || packageOf(at).equals(packageOf(method)));
  }

  static String packageOf(TreePath at) {
    return String.valueOf(at.getCompilationUnit().getPackageName());
  }

  /// Finds the enclosing or statically imported class that declares a member, or returns null.
  @Nullable TreePath owner(TreePath at, String member) {
    for (TreePath scope = at; scope != null; scope = scope.getParentPath()) {
      if (member(scope, member) != null) {
        return scope;
      }
    }
    String imported = imported(at, member);
    return imported == null ? null : classes.get(imported);
  }

  /// Resolves an expression to the product class that it names, or returns null.
  @Nullable TreePath type(TreePath at, Tree expression) {
    if (expression instanceof MemberSelectTree select) {
      TreePath outer = type(at, select.getExpression());
      return outer == null
          ? classes.get(select.toString())
          : nested(outer, select.getIdentifier().toString());
    }
    if (!(expression instanceof IdentifierTree identifier)) {
      return null;
    }
    String name = identifier.getName().toString();
    for (TreePath scope = at; scope != null; scope = scope.getParentPath()) {
      TreePath nested = nested(scope, name);
      if (nested != null) {
        return nested;
      }
    }
    return classes.get(Objects.requireNonNullElse(imported(at, name), packageOf(at)) + "." + name);
  }

  private static @Nullable TreePath nested(TreePath outer, String name) {
    return member(outer, name) instanceof ClassTree type ? new TreePath(outer, type) : null;
  }

  /// Returns the package or class from which a name is imported, or null.
  private static @Nullable String imported(TreePath at, String name) {
    for (ImportTree line : at.getCompilationUnit().getImports()) {
      if (line.getQualifiedIdentifier() instanceof MemberSelectTree select
          && select.getIdentifier().contentEquals(name)) {
        return select.getExpression().toString();
      }
    }
    return null;
  }

  /// Returns the first member with this name, or null if `scope` has none or is not a class.
  static @Nullable Tree member(TreePath scope, String name) {
    if (scope.getLeaf() instanceof ClassTree type) {
      for (Tree member : type.getMembers()) {
        boolean matches =
            switch (member) {
              case VariableTree field -> field.getName().contentEquals(name);
              case MethodTree method -> method.getName().contentEquals(name);
              case ClassTree nested -> nested.getSimpleName().contentEquals(name);
              default -> false;
            };
        if (matches) {
          return member;
        }
      }
    }
    return null;
  }
}
