package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Progress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands that remove an owner and report the progress of the removal.
final class OwnerRemovalCommands {

  private static final Duration EVERY = Duration.ofMillis(500);

  private OwnerRemovalCommands() {}

  /// Mixin that waits until a removed owner has no pins left.
  static final class Following {

    @Option(
        names = "--no-wait",
        description = "Return without waiting for all pins to be processed.")
    boolean noWait;

    ExitCode follow(ApiClient admin, @Nullable JsonNode begun, CommonOptions common)
        throws InterruptedException {
      Output output = common.output();
      if (begun == null || noWait) {
        if (begun != null && output.isJson()) {
          output.json(begun);
        }
        return ExitCode.DONE;
      }
      String name = begun.path("name").asText();
      String to = begun.at("/departure/to").textValue();
      long all = begun.at("/departure/requests").asLong();
      common.interruption().watch();
      output.note(
          "the operation continues if you interrupt this command; check it with pinfold owner"
              + " show "
              + name);
      try (Progress progress = output.progress("pins", all)) {
        for (long left = left(begun); left > 0; left = left(found(admin, name))) {
          long done = Math.max(0, all - left);
          progress.at(done, done, all);
          if (common.interruption().await(EVERY)) {
            return ExitCode.INTERRUPTED;
          }
        }
      }
      if (output.isJson()) {
        output.json(Json.object("name", name, "pins", all, "removed", true));
      } else if (to == null) {
        output.line(String.format("removed %s and its %,d pins", name, all));
      } else {
        output.line(String.format("transferred %,d pins to %s and removed %s", all, to, name));
      }
      return ExitCode.DONE;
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
        "Removes an owner. Its tokens are revoked immediately.",
        "CIDs that other owners have also pinned stay pinned for them."
      },
      footer = {"", "Example:", "  pinfold owner rm alice --with-pins"})
  static final class Rm extends ClientCommand {
    @Mixin Following following = new Following();

    @Parameters(paramLabel = "OWNER", description = "The owner's name.")
    String owner = "";

    @Option(
        names = "--with-pins",
        description =
            "Also remove the owner's pins. Without this option, an owner that has pins is not"
                + " removed.")
    boolean withPins;

    @Override
    protected ExitCode run() throws InterruptedException {
      ApiClient admin = server.admin();
      JsonNode begun = admin.ask("DELETE", path(owner) + "?with-pins=" + withPins, null);
      return following.follow(admin, begun, common);
    }
  }

  /// `pinfold owner hand-over`.
  @Command(
      name = "hand-over",
      description = "Transfers all pins to another owner, then removes the owner.",
      footer = {"", "Example:", "  pinfold owner hand-over alice bob"})
  static final class HandOver extends ClientCommand {
    @Mixin Following following = new Following();

    @Parameters(index = "0", paramLabel = "OWNER", description = "The owner to remove.")
    String owner = "";

    @Parameters(index = "1", paramLabel = "TO", description = "The owner that receives the pins.")
    String to = "";

    @Override
    protected ExitCode run() throws InterruptedException {
      ApiClient admin = server.admin();
      JsonNode begun =
          admin.ask("POST", path(owner) + "/hand-over", Json.text(Json.object("to", to)));
      return following.follow(admin, begun, common);
    }
  }
}
