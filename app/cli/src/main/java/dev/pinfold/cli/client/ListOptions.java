package dev.pinfold.cli.client;

import dev.pinfold.cli.command.CommonOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Mixin that limits the length of a list.
public final class ListOptions {

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Maximum number of results (default: all).")
  @Nullable Long limit;

  public long max(CommonOptions common) {
    Long given = limit;
    if (given != null && given < 1) {
      throw common.usage("--limit must be at least 1");
    }
    return given == null ? Long.MAX_VALUE : given;
  }
}
