package dev.pinfold.cli.reference;

import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.TreePath;
import dev.pinfold.base.Problem;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.http.error.ErrorShape;
import dev.pinfold.http.error.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Generates the error reference from the calls of `Problem.of` and `Failure.of`.
final class ErrorsPage {

  private static final String INTRODUCTION =
      """
      Every error has a stable code. Match on the code in programs, because the wording of a message can change between
      releases. The `pinfold` command prints `pinfold: CODE: message`, and the admin API returns the code in the `code` field of
      an RFC 9457 problem document. The IPFS Cluster, Pinning Service and Kubo APIs keep their own error formats, and the MongoDB
      listener returns MongoDB's numeric codes.
      """;

  private ErrorsPage() {}

  /// One place that raises an error.
  ///
  /// @param kind the name of a [Problem.Kind], or an HTTP status
  record Raised(String code, String kind, String message) {}

  static SortedMap<String, List<Raised>> errors(Sources sources) {
    List<TreePath> factories =
        List.of(sources.type(Problem.class.getName()), sources.type(Failure.class.getName()));
    List<Raised> all = new ArrayList<>();
    for (TreePath at : sources.calls("of")) {
      MethodInvocationTree call = (MethodInvocationTree) at.getLeaf();
      List<? extends ExpressionTree> arguments = call.getArguments();
      Tree receiver = Sources.receiver(call);
      TreePath owner = receiver == null ? sources.owner(at, "of") : sources.type(at, receiver);
      if (arguments.size() == 3 && owner != null && factories.contains(owner)) {
        all.addAll(
            Evaluation.all(
                sources,
                evaluation ->
                    new Raised(
                        evaluation.name(at, arguments.get(1)),
                        evaluation.name(at, arguments.get(0)),
                        evaluation.message(at, arguments.get(2)))));
      }
    }
    // A code that is known only at run time is forwarded from another error.
    return all.stream()
        .filter(raised -> !Evaluation.isPlaceholder(raised.code()))
        .collect(Collectors.groupingBy(Raised::code, TreeMap::new, Collectors.toList()));
  }

  static String render(Sources sources) {
    Markdown page = new Markdown("Error reference");
    page.paragraph(INTRODUCTION);
    kinds(sources, page);
    page.heading(2, "Codes");
    page.paragraph(
        "Braces mark values that are filled in at run time. An error may carry further values as details.");
    page.table("Code", "Kind or HTTP status", "Messages");
    errors(sources)
        .forEach(
            (code, raised) ->
                page.row(
                    Markdown.code(code),
                    join(raised.stream().map(Raised::kind), ", ", "varies"),
                    join(
                        raised.stream().map(Raised::message),
                        "<br>",
                        "The message of the underlying error.")));
    return page.toString();
  }

  private static void kinds(Sources sources, Markdown page) {
    page.heading(2, "Kinds");
    page.paragraph(
        """
        The kind of an error determines the default HTTP status in the admin API and the exit code of the `pinfold` command. For
        an error that a server returned, the command derives the kind from the HTTP status.
        """);
    page.table("Kind", "HTTP status", "Exit code", "Meaning");
    TreePath kinds = sources.type(Problem.Kind.class.getCanonicalName());
    for (Problem.Kind kind : Problem.Kind.values()) {
      Tree constant = Objects.requireNonNull(Sources.member(kinds, kind.name()));
      page.row(
          kind.name(),
          Integer.toString(ErrorShape.problemDetails().status(kind)),
          Integer.toString(ExitCode.of(Problem.of(kind, "example", "")).number()),
          Markdown.text(sources.comment(new TreePath(kinds, constant))));
    }
  }

  private static String join(Stream<String> values, String separator, String otherwise) {
    String joined =
        values
            .filter(Predicate.not(Evaluation::isPlaceholder))
            .map(Markdown::text)
            .distinct()
            .sorted()
            .collect(Collectors.joining(separator));
    return joined.isEmpty() ? otherwise : joined;
  }
}
