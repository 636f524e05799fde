package dev.pinfold.cli.db;

import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.documents.Database;
import dev.pinfold.feeds.DocumentRow;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.feeds.carrier.FeedStatus;
import dev.pinfold.feeds.carrier.Notes;
import dev.pinfold.feeds.sources.CollectionRows;
import dev.pinfold.node.config.FeedConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.feeds.Sinks;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold db feed`. Only one process can open a database at a time, so the command delivers the
/// changes since its last run and then exits.
@Command(
    name = "feed",
    description = "Syncs collections to external systems.",
    footer = {
      "",
      "Examples:",
      "  pinfold db feed feeds.yaml",
      "where feeds.yaml contains",
      "  feeds:",
      "    books: {to: opensearch, url: \"http://127.0.0.1:9200\", what: documents/books}",
      "Exits with 1 if any rows differed or were rejected."
    })
final class FeedSyncCommand extends DatabaseAction {
  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "A configuration file that defines document feeds.")
  Path file = Path.of("");

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FEED",
      description = "Sync only this feed.")
  @Nullable String only;

  @Option(names = "--check", description = "Compare all rows and repair those that differ.")
  boolean check;

  @Option(
      names = "--rebuild",
      description = "Build a new copy next to the old one, then switch to it.")
  boolean rebuild;

  @Option(names = "--cancel-rebuild", description = "Cancel an unfinished rebuild.")
  boolean cancelRebuild;

  @Option(
      names = "--yes",
      description = "Confirm deleting the sink's rows when the collection has almost none of them.")
  boolean yes;

  @Override
  ExitCode run(Database database) {
    List<FeedConfig> feeds =
        NodeConfig.read(file, Map.of()).feeds().all().stream()
            .filter(feed -> feed.collection() != null && (only == null || only.equals(feed.name())))
            .toList();
    if (feeds.isEmpty()) {
      throw common.usage(file + " defines no matching feed with what: documents/COLLECTION");
    }
    List<ExitCode> codes = new ArrayList<>();
    for (FeedConfig feed : feeds) {
      codes.add(carry(database, feed));
    }
    return Collections.max(codes);
  }

  private ExitCode carry(Database database, FeedConfig config) {
    String collection = Objects.requireNonNull(config.collection());
    if (!yes) {
      existing(database, collection);
    }
    Path own = directory().toAbsolutePath().resolve("feeds").resolve(config.name());
    Sink sink = Sinks.of(config, own.resolve("scratch"), Clock.systemUTC());
    try (Feed feed =
        new Feed(
            Sinks.plan(config, sink),
            new CollectionRows(database, collection),
            sink,
            new Notes.InDirectory(own),
            Clock.systemUTC())) {
      if (check) {
        feed.check();
      }
      if (cancelRebuild) {
        feed.cancelRebuild();
      }
      if (rebuild) {
        feed.rebuild();
      }
      if (feed.catchUp().state() == FeedStatus.State.HELD && yes) {
        feed.resume(true);
        feed.catchUp();
      }
      return tell(feed);
    }
  }

  private ExitCode tell(Feed feed) {
    String name = feed.plan().name();
    FeedStatus status = feed.status();
    if (status.failure() != null || status.state() == FeedStatus.State.HELD) {
      String why =
          Objects.requireNonNullElse(
              status.failure(),
              "the collection has almost none of the sink's rows; pass --yes to delete them from"
                  + " the sink");
      output().note(Json.object("name", name, "failure", why), name + ": " + why);
      return status.failure() == null ? ExitCode.CONFLICT : ExitCode.FAILED;
    }
    output()
        .thing(
            Json.object(
                "name",
                name,
                "carried",
                status.carried(),
                "refused",
                status.refused(),
                "differences",
                status.differences()),
            name,
            String.format(
                "%s: %,d rows delivered, %,d rejected, %,d repaired by the last check",
                name, status.carried(), status.refused(), status.differences()));
    feed.refused()
        .forEach(
            refused -> {
              String content = refused.row() instanceof DocumentRow row ? row.document() : "null";
              output()
                  .thing(
                      Json.object(
                          "key",
                          refused.key(),
                          "reason",
                          refused.reason(),
                          "document",
                          new Json.Raw(content)),
                      refused.key(),
                      "rejected: " + refused.key() + ": " + refused.reason() + " " + content);
            });
    return status.refused() + status.differences() == 0 ? ExitCode.DONE : ExitCode.NOT_FOUND;
  }
}
