package dev.pinfold.cli.feed;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Progress;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Sends a command to a feed and waits for it to complete. The server still executes the command if
/// this process exits first.
abstract class OrderCommand extends ClientCommand {
  private static final Duration LOOK = Duration.ofMillis(200);

  @Parameters(paramLabel = "FEED", description = "The feed name.")
  String name = "";

  @Option(names = "--no-wait", description = "Return without waiting for completion.")
  boolean noWait;

  /// Gives it, and waits.
  ///
  /// @param isDone takes the feed's state
  /// @param stuck states in which it never will be
  /// @return the last status
  final JsonNode order(String path, Predicate<String> isDone, String... stuck)
      throws InterruptedException {
    return await(FeedCommand.ask(server.admin(), "POST", name, path), isDone, stuck);
  }

  final JsonNode await(JsonNode first, Predicate<String> isDone, String... stuck)
      throws InterruptedException {
    ApiClient admin = server.admin();
    JsonNode feed = first;
    String told = "";
    try (Progress progress = common.output().progress("rows", feed.path("rows").asLong())) {
      while (!noWait && !isDone.test(feed.path("state").asText())) {
        if (List.of(stuck).contains(feed.path("state").asText())) {
          throw new ProblemException(
              Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.FEED_WAITS,
                  "the feed is "
                      + feed.path("state").asText()
                      + ": "
                      + feed.at("/alerts/held")
                          .asText("the command will run after \"pinfold feed resume\"")));
        }
        if (feed.has("failure") && !feed.path("failure").asText().equals(told)) {
          told = feed.path("failure").asText();
          common.output().note("the feed failed and is retrying: " + told);
        }
        progress.at(feed.path("walked").asLong());
        Thread.sleep(LOOK);
        feed = FeedCommand.ask(admin, "GET", name, "");
      }
    }
    return feed;
  }

  final ExitCode tell(JsonNode feed, String outcome) {
    common.output().thing(feed, name, name + ": " + (noWait ? "command submitted" : outcome));
    return ExitCode.DONE;
  }

  @Command(
      name = "pause",
      description = "Pauses a feed; it stays paused across restarts.",
      footer = {"", "Examples:", "  pinfold feed pause search"})
  static final class Pause extends OrderCommand {
    @Override
    protected ExitCode run() throws InterruptedException {
      return tell(order("/pause", "paused"::equals), "paused");
    }
  }

  @Command(
      name = "resume",
      description = "Resumes a paused or held feed.",
      footer = {"", "Examples:", "  pinfold feed resume search"})
  static final class Resume extends OrderCommand {
    @Option(names = "--yes", description = "Allow a held feed to delete all rows in its sink.")
    boolean yes;

    @Override
    protected ExitCode run() throws InterruptedException {
      Predicate<String> goes = state -> !state.equals("paused") && !state.equals("held");
      boolean confirms =
          yes && FeedCommand.ask(server.admin(), "GET", name, "").at("/alerts/held").isTextual();
      JsonNode feed = confirms ? order("/resume?yes=true", goes) : order("/resume", goes, "held");
      return tell(feed, FeedCommand.state(feed));
    }
  }

  @Command(
      name = "check",
      description = "Compares a sink with the store and repairs differences.",
      footer = {
        "",
        "Examples:",
        "  pinfold feed check search",
        "Exits with 1 if rows differed or were rejected."
      })
  static final class Check extends OrderCommand {
    @Override
    protected ExitCode run() throws InterruptedException {
      JsonNode feed = order("/check", "following"::equals, "paused", "held");
      long differences = feed.path("differences").asLong();
      long refused = feed.path("refused").asLong();
      if (noWait || differences + refused == 0) {
        return tell(feed, "the sink matches the store");
      }
      tell(feed, differences + " rows differed and were repaired, " + refused + " were rejected");
      return ExitCode.NOT_FOUND;
    }
  }

  @Command(
      name = "rebuild",
      description = "Builds a new copy in the sink, then switches to it.",
      footer = {
        "",
        "Examples:",
        "  pinfold feed rebuild search",
        "  pinfold feed rebuild search --cancel"
      })
  static final class Rebuild extends OrderCommand {
    @Option(names = "--cancel", description = "Cancel the running rebuild and keep the old copy.")
    boolean cancel;

    @Override
    protected ExitCode run() throws InterruptedException {
      if (cancel) {
        JsonNode feed = FeedCommand.ask(server.admin(), "DELETE", name, "/rebuild");
        return tell(
            await(feed, state -> !state.equals("rebuilding")),
            feed.has("rebuild_cancelled") ? "the rebuild is cancelled" : "no rebuild is running");
      }
      JsonNode feed = order("/rebuild", "following"::equals, "paused", "held");
      if (feed.has("rebuild_cancelled")) {
        tell(feed, "the rebuild was cancelled");
        return ExitCode.CONFLICT;
      }
      return tell(feed, "the new copy is in use");
    }
  }
}
