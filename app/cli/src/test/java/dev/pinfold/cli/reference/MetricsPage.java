package dev.pinfold.cli.reference;

import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.TreePath;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Generates the metrics reference from the declarations in the server's packages.
final class MetricsPage {

  private static final String PACKAGE = "dev.pinfold.node";

  /// The methods that add a metric to a scrape, with the type that each one exposes.
  private static final Map<String, String> COLLECTING =
      Map.of(
          "gauge",
          "gauge",
          "gauges",
          "gauge",
          "counter",
          "counter",
          "counters",
          "counter",
          "untyped",
          "untyped");

  private static final String INTRODUCTION =
      """
      The admin API serves Prometheus metrics at `GET /metrics`. The metrics of a feature appear only on servers that use it. A
      histogram is exposed as `NAME_bucket`, `NAME_count` and `NAME_sum`. Braces in a name stand for a family of metrics. The
      server also exports the standard `jvm_*` and `process_*` metrics of the Prometheus Java client.
      """;

  private MetricsPage() {}

  /// @param labels the label names, separated by commas
  record Metric(String name, String type, String labels, String help) {}

  /// Maps each section heading to a pattern of metric names.
  private static Map<String, String> sections() {
    Map<String, String> sections = new LinkedHashMap<>();
    sections.put("IPFS Cluster compatibility", "ipfscluster_.*");
    sections.put("Replication and high availability", "pinfold_(member|network)_.*");
    sections.put("Shards", "pinfold_shards?_.*");
    sections.put("Backup and restore", "pinfold_(backup|unpins)_.*");
    sections.put("CQL store", "pinfold_cql_.*");
    sections.put("Store migration", "pinfold_move_.*");
    sections.put("Change feeds", "pinfold_feed_.*");
    sections.put("Webhooks and denylist", "pinfold_(webhooks?|denylist)(_.*)?");
    sections.put("Tracked names", "pinfold_tracked_name.*");
    sections.put("Caches", "pinfold_cache_.*");
    sections.put("ZFS", "pinfold_(zfs|volumes|checkpoints?|snapshot|replication)_.*");
    return sections;
  }

  static List<Metric> metrics(Sources sources) {
    List<Metric> metrics = new ArrayList<>();
    COLLECTING.forEach(
        (method, type) ->
            calls(sources, method)
                .forEach(
                    at ->
                        metrics.addAll(Evaluation.all(sources, one -> collected(one, at, type)))));
    calls(sources, "register").forEach(at -> metrics.addAll(registered(sources, at)));
    return metrics.stream().distinct().sorted(Comparator.comparing(Metric::name)).toList();
  }

  private static Stream<TreePath> calls(Sources sources, String method) {
    return sources.calls(method).stream()
        .filter(at -> Sources.packageOf(at).startsWith(PACKAGE))
        .filter(at -> Sources.receiver((MethodInvocationTree) at.getLeaf()) != null);
  }

  /// Reads a call with the arguments name, help, optional labels, and value.
  private static Metric collected(Evaluation evaluation, TreePath at, String type) {
    List<? extends ExpressionTree> arguments = ((MethodInvocationTree) at.getLeaf()).getArguments();
    return new Metric(
        evaluation.name(at, arguments.get(0)) + (type.equals("counter") ? "_total" : ""),
        type,
        arguments.size() == 4 ? evaluation.name(at, arguments.get(2)) : "",
        evaluation.message(at, arguments.get(1)));
  }

  /// Reads a chain such as `Counter.builder().name(…).help(…).register(…)`.
  private static List<Metric> registered(Sources sources, TreePath at) {
    Map<String, List<? extends ExpressionTree>> chain = new HashMap<>();
    Tree link = at.getLeaf();
    while (link instanceof MethodInvocationTree call) {
      chain.put(Sources.name(call), call.getArguments());
      link = Sources.receiver(call);
    }
    List<? extends ExpressionTree> name = chain.get("name");
    if (name == null) {
      return List.of();
    }
    String type = String.valueOf(link).toLowerCase(Locale.ROOT);
    return Evaluation.all(
        sources,
        evaluation ->
            new Metric(
                evaluation.name(at, name.getFirst()),
                type,
                chain.getOrDefault("labelNames", List.of()).stream()
                    .map(label -> evaluation.name(at, label))
                    .collect(Collectors.joining(", ")),
                evaluation.message(at, Objects.requireNonNull(chain.get("help")).getFirst())));
  }

  static String render(Sources sources) {
    Markdown page = new Markdown("Metrics reference");
    page.paragraph(INTRODUCTION);
    List<Metric> all = metrics(sources);
    String special = String.join("|", sections().values());
    section(
        page, "Server, pins and peers", all.stream().filter(one -> !one.name().matches(special)));
    sections()
        .forEach(
            (heading, names) ->
                section(page, heading, all.stream().filter(one -> one.name().matches(names))));
    return page.toString();
  }

  private static void section(Markdown page, String heading, Stream<Metric> metrics) {
    page.heading(2, heading);
    page.table("Metric", "Type", "Labels", "Description");
    metrics.forEach(
        metric ->
            page.row(
                Markdown.code(metric.name()),
                metric.type(),
                metric.labels().replaceAll("\\w+", "`$0`"),
                Markdown.text(metric.help())));
  }
}
