package dev.pinfold.cli.reference;

import com.sun.source.tree.ConstantCaseLabelTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.SwitchExpressionTree;
import com.sun.source.tree.SwitchTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.TreePath;
import java.util.List;
import java.util.Set;

/// Finds the string literals that should be constants of `ErrorCodes`.
final class ErrorCodeLiterals {

  private ErrorCodeLiterals() {}

  /// Returns each literal that repeats a declared code or is used as a code, with its file. Codes
  /// of
  /// one word, such as `usage`, have other meanings too, so only their use counts.
  static List<String> find(Sources sources, Set<String> declared) {
    return sources.strings().stream()
        .filter(at -> !file(at).endsWith("ErrorCodes.java"))
        .filter(at -> (text(at).contains("_") && declared.contains(text(at))) || isUsedAsCode(at))
        .map(at -> file(at) + ": " + text(at))
        .toList();
  }

  private static boolean isUsedAsCode(TreePath at) {
    TreePath parent = at.getParentPath();
    return switch (parent.getLeaf()) {
      case MethodInvocationTree call -> {
        String method = call.getMethodSelect().toString();
        if (method.equals("Set.of") || method.equals("List.of")) {
          yield isUsedAsCode(parent);
        }
        yield method.endsWith("code().equals")
            || ((method.equals("Problem.of") || method.equals("Failure.of"))
                && call.getArguments().indexOf(at.getLeaf()) == 1);
      }
      case MemberSelectTree _ ->
          parent.getParentPath().getLeaf() instanceof MethodInvocationTree call
              && Set.of("equals", "contains").contains(Sources.name(call))
              && readsCode(call.getArguments().getFirst());
      case ConstantCaseLabelTree _ ->
          switch (parent.getParentPath().getParentPath().getLeaf()) {
            case SwitchTree cases -> readsCode(cases.getExpression());
            case SwitchExpressionTree cases -> readsCode(cases.getExpression());
            default -> false;
          };
      default -> false;
    };
  }

  private static boolean readsCode(Tree expression) {
    return expression.toString().contains(".code()");
  }

  private static String text(TreePath literal) {
    return (String) ((LiteralTree) literal.getLeaf()).getValue();
  }

  private static String file(TreePath at) {
    return at.getCompilationUnit().getSourceFile().getName();
  }
}
