package dev.pinfold.cli.reference;

import com.sun.source.tree.AssignmentTree;
import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.BlockTree;
import com.sun.source.tree.CaseTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompoundAssignmentTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LambdaExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.SwitchExpressionTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreeScanner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.lang.model.element.Modifier;
import org.jspecify.annotations.Nullable;

/// Evaluates source expressions to strings, with a `{placeholder}` for each run-time value.
///
/// An expression can have several values: one per branch of a conditional, per caller of a helper
/// method, or per constant of an enum. An evaluation makes each such choice once, so the code, kind
/// and message of an error come from the same caller. [#all] runs one evaluation per combination.
final class Evaluation {

  private static final Pattern SPECIFIER = Pattern.compile("%[-,.\\d]*[sdfx]");

  private final Sources sources;
  private final Map<Object, Integer> choices;

  /// The choices made beyond the given ones, each with its number of options.
  private final List<Map.Entry<Object, Integer>> open = new ArrayList<>();

  /// The parameters being resolved, to stop at recursive methods.
  private final Set<Tree> active = new HashSet<>();

  private Evaluation(Sources sources, Map<Object, Integer> choices) {
    this.sources = sources;
    this.choices = new HashMap<>(choices);
  }

  /// Returns the result of `reader` for every combination of choices.
  static <T> List<T> all(Sources sources, Function<Evaluation, T> reader) {
    List<T> results = new ArrayList<>();
    explore(sources, Map.of(), reader, results);
    return results;
  }

  private static <T> void explore(
      Sources sources, Map<Object, Integer> given, Function<Evaluation, T> reader, List<T> out) {
    Evaluation evaluation = new Evaluation(sources, given);
    T result = reader.apply(evaluation);
    if (evaluation.open.isEmpty()) {
      out.add(result);
      return;
    }
    Map.Entry<Object, Integer> choice = evaluation.open.getFirst();
    for (int option = 0; option < choice.getValue(); option++) {
      Map<Object, Integer> extended = new HashMap<>(given);
      extended.put(choice.getKey(), option);
      explore(sources, extended, reader, out);
    }
  }

  private <T> T choose(Object key, List<T> options) {
    if (choices.putIfAbsent(key, 0) == null) {
      open.add(Map.entry(key, options.size()));
    }
    return options.get(choices.getOrDefault(key, 0));
  }

  /// Evaluates a name, following every parameter in it to the callers.
  String name(TreePath at, Tree expression) {
    return value(at, expression, Follow.ALL);
  }

  /// Evaluates a message. A parameter is followed if it is the whole message or if its caller has
  /// already been chosen. Otherwise it becomes a placeholder.
  String message(TreePath at, Tree expression) {
    return value(at, expression, Follow.WHOLE);
  }

  private enum Follow {
    ALL,
    WHOLE,
    CHOSEN;

    Follow inPart() {
      return this == WHOLE ? CHOSEN : this;
    }
  }

  private String value(TreePath at, Tree expression, Follow follow) {
    return switch (expression) {
      case LiteralTree literal -> String.valueOf(literal.getValue());
      case ParenthesizedTree inner -> value(at, inner.getExpression(), follow);
      case BinaryTree binary -> binary(at, binary, follow.inPart());
      case ConditionalExpressionTree either ->
          value(
              at,
              choose(
                  List.of(at.getCompilationUnit(), either.getCondition().toString()),
                  List.of(either.getTrueExpression(), either.getFalseExpression())),
              follow);
      case SwitchExpressionTree cases ->
          value(at, choose(cases, cases.getCases()).getBody(), follow);
      case IdentifierTree identifier -> variable(at, identifier.getName().toString(), follow);
      case MemberSelectTree select ->
          field(
              sources.type(at, select.getExpression()), select.getIdentifier().toString(), follow);
      case MethodInvocationTree call -> call(at, call, follow);
      case null, default -> placeholder("value");
    };
  }

  private String binary(TreePath at, BinaryTree binary, Follow follow) {
    String left = value(at, binary.getLeftOperand(), follow);
    String right = value(at, binary.getRightOperand(), follow);
    boolean isArithmetic =
        binary.getKind() != Tree.Kind.PLUS
            || (left.matches("\\d+|\\{\\w+}") && right.matches("\\d+"));
    return isArithmetic ? placeholder("number") : left + right;
  }

  private String call(TreePath at, MethodInvocationTree call, Follow follow) {
    String method = Sources.name(call);
    Tree receiver = Sources.receiver(call);
    List<? extends ExpressionTree> arguments = call.getArguments();
    String qualified = (receiver instanceof IdentifierTree ? receiver + "." : "") + method;
    if (qualified.equals("List.of")) {
      return arguments.stream().map(one -> name(at, one)).collect(Collectors.joining(", "));
    }
    if (qualified.equals("String.format")) {
      int first = arguments.getFirst().toString().startsWith("Locale.") ? 1 : 0;
      return format(at, arguments.get(first), arguments.subList(first + 1, arguments.size()));
    }
    if (receiver != null && method.equals("formatted")) {
      return format(at, receiver, arguments);
    }
    // The argument of asText is its default, the only value that is known here.
    if (qualified.equals("String.valueOf") || (method.equals("asText") && !arguments.isEmpty())) {
      return value(at, arguments.getFirst(), follow);
    }
    if (receiver != null && Set.of("toString", "strip").contains(method)) {
      return value(at, receiver, follow.inPart());
    }
    return arguments.stream()
        .filter(IdentifierTree.class::isInstance)
        .findFirst()
        .map(argument -> placeholder(argument.toString()))
        .orElse(placeholder(method.replaceFirst("^get(?=[A-Z])", "")));
  }

  private String format(TreePath at, Tree format, List<? extends ExpressionTree> arguments) {
    Iterator<? extends ExpressionTree> rest = arguments.iterator();
    return SPECIFIER
        .matcher(message(at, format))
        .replaceAll(_ -> Matcher.quoteReplacement(value(at, rest.next(), Follow.CHOSEN)));
  }

  /// Resolves a simple name, from the innermost scope outwards.
  private String variable(TreePath at, String name, Follow follow) {
    for (TreePath scope = at; scope != null; scope = scope.getParentPath()) {
      if (scope.getLeaf() instanceof CaseTree branch && isOnlyLabel(scope, branch, name)) {
        return branch.getExpressions().getFirst().toString();
      }
      VariableTree declared = find(declarations(scope.getLeaf()), name);
      if (declared != null) {
        return switch (scope.getLeaf()) {
          case MethodTree _ -> parameter(scope, declared, follow);
          case BlockTree block when declared.getInitializer() != null && !isAssigned(block, name) ->
              named(value(scope, declared.getInitializer(), follow), name);
          default -> placeholder(name);
        };
      }
    }
    return field(sources.owner(at, name), name, follow);
  }

  private static List<? extends Tree> declarations(Tree scope) {
    return switch (scope) {
      case BlockTree block -> block.getStatements();
      case LambdaExpressionTree lambda -> lambda.getParameters();
      case MethodTree method -> method.getParameters();
      default -> List.of();
    };
  }

  /// Whether this is `case NUMBER` of a switch expression on the named variable.
  private static boolean isOnlyLabel(TreePath at, CaseTree branch, String name) {
    return at.getParentPath().getLeaf() instanceof SwitchExpressionTree cases
        && cases.getExpression().toString().equals("(" + name + ")")
        && branch.getExpressions().size() == 1
        && branch.getExpressions().getFirst().getKind() == Tree.Kind.INT_LITERAL;
  }

  private String parameter(TreePath method, VariableTree parameter, Follow follow) {
    MethodTree declared = (MethodTree) method.getLeaf();
    String name = parameter.getName().toString();
    List<TreePath> callers = sources.callers(method);
    if ((follow == Follow.CHOSEN && !choices.containsKey(declared))
        || callers.isEmpty()
        || !active.add(parameter)) {
      return placeholder(name);
    }
    TreePath caller = choose(declared, callers);
    int index = declared.getParameters().indexOf(parameter);
    String value =
        value(caller, ((MethodInvocationTree) caller.getLeaf()).getArguments().get(index), follow);
    active.remove(parameter);
    return named(value, name);
  }

  private String field(@Nullable TreePath owner, String name, Follow follow) {
    if (owner == null || !(Sources.member(owner, name) instanceof VariableTree field)) {
      return placeholder(name);
    }
    boolean isInEnum = owner.getLeaf().getKind() == Tree.Kind.ENUM;
    if (field.getInitializer() == null) {
      return isInEnum ? enumField(owner, name, follow) : placeholder(name);
    }
    if (isInEnum && field.getInitializer() instanceof NewClassTree) {
      return name;
    }
    return field.getModifiers().getFlags().contains(Modifier.FINAL)
        ? named(value(owner, field.getInitializer(), follow), name)
        : placeholder(name);
  }

  /// Resolves an enum's field through the constructor parameter of the same name.
  private String enumField(TreePath type, String name, Follow follow) {
    List<? extends Tree> parameters =
        Sources.member(type, "<init>") instanceof MethodTree constructor
            ? constructor.getParameters()
            : List.of();
    VariableTree parameter = find(parameters, name);
    if (parameter == null) {
      return placeholder(name);
    }
    ClassTree declared = (ClassTree) type.getLeaf();
    List<NewClassTree> constants = new ArrayList<>();
    for (Tree member : declared.getMembers()) {
      if (member instanceof VariableTree field
          && field.getInitializer() instanceof NewClassTree constant
          && declared.getSimpleName().contentEquals(constant.getIdentifier().toString())) {
        constants.add(constant);
      }
    }
    int index = parameters.indexOf(parameter);
    return value(type, choose(declared, constants).getArguments().get(index), follow);
  }

  private static @Nullable VariableTree find(List<? extends Tree> declarations, String name) {
    for (Tree declaration : declarations) {
      if (declaration instanceof VariableTree variable && variable.getName().contentEquals(name)) {
        return variable;
      }
    }
    return null;
  }

  private static boolean isAssigned(BlockTree block, String name) {
    Set<String> assigned = new HashSet<>();
    new TreeScanner<@Nullable Void, @Nullable Void>() {
      @Override
      public @Nullable Void visitAssignment(AssignmentTree tree, @Nullable Void unused) {
        assigned.add(tree.getVariable().toString());
        return super.visitAssignment(tree, null);
      }

      @Override
      public @Nullable Void visitCompoundAssignment(
          CompoundAssignmentTree tree, @Nullable Void unused) {
        assigned.add(tree.getVariable().toString());
        return super.visitCompoundAssignment(tree, null);
      }
    }.scan(block, null);
    return assigned.contains(name);
  }

  /// Renames a value that is only a placeholder after the variable that holds it.
  private static String named(String value, String name) {
    return isPlaceholder(value) ? placeholder(name) : value;
  }

  static boolean isPlaceholder(String value) {
    return value.matches("\\{\\w+}");
  }

  private static String placeholder(String name) {
    return "{" + name.replaceAll("(?<=[a-z])(?=[A-Z])", "_").toLowerCase(Locale.ROOT) + "}";
  }
}
