package dev.pinfold.cli.feed;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ServerOptions;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Progress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Gives a feed an order, and waits until it is fulfilled. The order stays with the server if this
/// command ends before.
abstract class OrderCommand implements Callable<Integer> {
  private static final Duration LOOK = Duration.ofMillis(200);

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin ServerOptions server = new ServerOptions();

  @Parameters(paramLabel = "FEED", description = "Its name.")
  String name = "";

  @Option(names = "--no-wait", description = "Give the order, and end.")
  boolean noWait;

  /// Gives it, and waits.
  ///
  /// @param isDone takes the feed's state
  /// @param stuck states in which it never will be
  /// @return the last status
  final JsonNode order(String path, Predicate<String> isDone, String... stuck)
      throws InterruptedException {
    ApiClient admin = server.admin();
    JsonNode feed = FeedCommand.ask(admin, "POST", name, path);
    String told = "";
    try (Progress progress = common.output().progress("rows", feed.path("rows").asLong())) {
      while (!noWait && !isDone.test(feed.path("state").asText())) {
        if (List.of(stuck).contains(feed.path("state").asText())) {
          throw new ProblemException(
              Problem.of(
                  Problem.Kind.CONFLICT,
                  "feed_waits",
                  "the feed is "
                      + feed.path("state").asText()
                      + ": "
                      + feed.at("/alerts/held")
                          .asText("the order waits for \"pinfold feed resume\"")));
        }
        if (feed.has("failure") && !feed.path("failure").asText().equals(told)) {
          told = feed.path("failure").asText();
          common.output().note("it fails, and is tried again: " + told);
        }
        progress.at(feed.path("walked").asLong());
        Thread.sleep(LOOK);
        feed = FeedCommand.ask(admin, "GET", name, "");
      }
    }
    return feed;
  }

  final int tell(JsonNode feed, String outcome) {
    common.output().thing(feed, name, name + ": " + (noWait ? "the order is given" : outcome));
    return ExitCode.DONE.number();
  }

  @Command(
      name = "pause",
      description = "Leaves a sink alone, also over restarts.",
      footer = {"", "Examples:", "  pinfold feed pause search"})
  static final class Pause extends OrderCommand {
    @Override
    public Integer call() throws InterruptedException {
      return tell(order("/pause", "paused"::equals), "paused");
    }
  }

  @Command(
      name = "resume",
      description = "Lets a feed go on that is paused or held.",
      footer = {"", "Examples:", "  pinfold feed resume search"})
  static final class Resume extends OrderCommand {
    @Option(names = "--yes", description = "Let a feed that is held remove all that its sink has.")
    boolean yes;

    @Override
    public Integer call() throws InterruptedException {
      Predicate<String> goes = state -> !state.equals("paused") && !state.equals("held");
      boolean confirms =
          yes && FeedCommand.ask(server.admin(), "GET", name, "").at("/alerts/held").isTextual();
      JsonNode feed = confirms ? order("/resume?yes=true", goes) : order("/resume", goes, "held");
      return tell(feed, FeedCommand.state(feed));
    }
  }

  @Command(
      name = "check",
      description = "Compares a sink with the store row by row, and mends it.",
      footer = {
        "",
        "Examples:",
        "  pinfold feed check search",
        "The exit code is 1 if rows differed, or are refused."
      })
  static final class Check extends OrderCommand {
    @Override
    public Integer call() throws InterruptedException {
      JsonNode feed = order("/check", "following"::equals, "paused", "held");
      long differences = feed.path("differences").asLong();
      long refused = feed.path("refused").asLong();
      if (noWait || differences + refused == 0) {
        return tell(feed, "sink and store are equal");
      }
      tell(feed, differences + " rows differed and are mended, " + refused + " are refused");
      return ExitCode.NOT_FOUND.number();
    }
  }

  @Command(
      name = "rebuild",
      description = "Makes a new copy beside the old one, and switches to it.",
      footer = {"", "Examples:", "  pinfold feed rebuild search"})
  static final class Rebuild extends OrderCommand {
    @Override
    public Integer call() throws InterruptedException {
      return tell(
          order("/rebuild", "following"::equals, "paused", "held"), "the new copy is in use");
    }
  }
}
