package dev.pinfold.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Progress;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands that remove owners, and show how far that is.
final class OwnerLeaving {

  private static final Duration EVERY = Duration.ofMillis(500);

  private OwnerLeaving() {}

  /// Follows a removal that has begun until the owner has no pins: a mixin.
  static final class Following {

    @Option(names = "--no-wait", description = "Does not wait until all pins are gone.")
    boolean noWait;

    int follow(ApiClient admin, @Nullable JsonNode begun, CommonOptions common)
        throws InterruptedException {
      Output output = common.output();
      if (begun == null || noWait) {
        if (begun != null && output.isJson()) {
          output.json(begun);
        }
        return ExitCode.DONE.number();
      }
      String name = begun.path("name").asText();
      String to = begun.at("/departure/to").textValue();
      long all = begun.at("/departure/requests").asLong();
      common.interruption().watch();
      output.note("the server goes on by itself if you leave: pinfold owner show " + name);
      try (Progress progress = output.progress("pins", all)) {
        for (long left = left(begun); left > 0; left = left(found(admin, name))) {
          long done = Math.max(0, all - left);
          progress.at(done, done, all);
          if (common.interruption().await(EVERY)) {
            return ExitCode.INTERRUPTED.number();
          }
        }
      }
      if (output.isJson()) {
        output.json(Json.object("name", name, "pins", all, "removed", true));
      } else if (to == null) {
        output.line(String.format("removed %s and its %,d pins", name, all));
      } else {
        output.line(String.format("%s has the %,d pins of %s, which is gone", to, all, name));
      }
      return ExitCode.DONE.number();
    }

    private static long left(@Nullable JsonNode owner) {
      return owner == null ? 0 : owner.at("/requests/total").asLong();
    }

    private static @Nullable JsonNode found(ApiClient admin, String name) {
      try {
        return admin.ask("GET", path(name), null);
      } catch (ProblemException e) {
        if (e.problem().kind() == Problem.Kind.NOT_FOUND) {
          return null;
        }
        throw e;
      }
    }
  }

  private static String path(String owner) {
    return "/v1/owners/" + ApiClient.segment(owner);
  }

  /// `pinfold owner rm`.
  @Command(
      name = "rm",
      description = {
        "Removes an owner. Its tokens hold no more at once.",
        "Pins that others have, too, stay for them."
      },
      footer = {"", "Example:", "  pinfold owner rm alice --with-pins"})
  static final class Rm implements Callable<Integer> {
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin ServerOptions server = new ServerOptions();
    @Mixin Following following = new Following();

    @Parameters(paramLabel = "OWNER", description = "Its name.")
    String owner = "";

    @Option(
        names = "--with-pins",
        description = "Removes its pins, too. Without this, an owner who has some stays.")
    boolean withPins;

    @Override
    public Integer call() throws InterruptedException {
      ApiClient admin = server.admin();
      JsonNode begun = admin.ask("DELETE", path(owner) + "?with-pins=" + withPins, null);
      return following.follow(admin, begun, common);
    }
  }

  /// `pinfold owner hand-over`.
  @Command(
      name = "hand-over",
      description = "Gives all pins of an owner to another one, and removes the owner.",
      footer = {"", "Example:", "  pinfold owner hand-over alice bob"})
  static final class HandOver implements Callable<Integer> {
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin ServerOptions server = new ServerOptions();
    @Mixin Following following = new Following();

    @Parameters(index = "0", paramLabel = "OWNER", description = "Who goes.")
    String owner = "";

    @Parameters(index = "1", paramLabel = "TO", description = "Who gets the pins.")
    String to = "";

    @Override
    public Integer call() throws InterruptedException {
      ApiClient admin = server.admin();
      JsonNode begun =
          admin.ask("POST", path(owner) + "/hand-over", Json.text(Json.object("to", to)));
      return following.follow(admin, begun, common);
    }
  }
}
