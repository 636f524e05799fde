package dev.pinfold.node.config;

import dev.pinfold.cli.reference.Markdown;
import dev.pinfold.node.config.value.Setting;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Generates the configuration reference from the declared settings. It is in their package because
/// they are not public.
public final class ConfigurationPage {

  private static final String INTRODUCTION =
      """
      A key can be set in three places. In order of precedence, they are the command line (`--set KEY=VALUE`), an environment
      variable, and the YAML file given with `--config`. In the file, `cluster.listen` is the key `listen` under `cluster`. In an
      environment variable, list items are separated by commas.

      Relative paths in the file are resolved against the file's directory. Write durations as `500ms`, `10s`, `1h30m` or `7d`,
      and sizes as `4096`, `64KiB` or `1GiB`.

      `pinfold doctor --print-config` prints a file with all keys and their defaults. Add `--effective` to print the values in
      effect and where each one comes from.
      """;

  private ConfigurationPage() {}

  public static String render() {
    Markdown page = new Markdown("Configuration reference");
    page.paragraph(INTRODUCTION);
    Map<String, List<Setting<?>>> sections =
        Settings.ALL.stream()
            .collect(
                Collectors.groupingBy(
                    ConfigurationPage::section, LinkedHashMap::new, Collectors.toList()));
    sections.forEach(
        (name, settings) -> {
          page.heading(2, name.isEmpty() ? "Top-level keys" : name);
          String about = Settings.SECTIONS.getOrDefault(name, "");
          if (!about.isEmpty()) {
            page.paragraph(Markdown.text(about));
          }
          table(page, settings);
        });
    page.heading(2, "feeds");
    page.paragraph(
        "Each change feed has these keys under a name of your choice, shown here as `NAME`.");
    table(page, new FeedSettings("NAME").all);
    return page.toString();
  }

  private static String section(Setting<?> setting) {
    return setting.path().substring(0, Math.max(0, setting.path().indexOf('.')));
  }

  private static void table(Markdown page, List<Setting<?>> settings) {
    page.table("Key and environment variable", "Default", "Description");
    for (Setting<?> setting : settings) {
      page.row(
          Markdown.code(setting.path()) + "<br>" + Markdown.code(setting.variable()),
          Markdown.code(setting.fallback()),
          Markdown.text(setting.about())
              + "<br>Allowed: "
              + Markdown.text(setting.type().allowed()));
    }
  }
}
