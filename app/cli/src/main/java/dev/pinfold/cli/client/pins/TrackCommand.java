package dev.pinfold.cli.client.pins;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.JsonTable;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Subcommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold track`.
public final class TrackCommand {

  public static final String NAME = "track";

  static final String PATH = "/v1/tracked-names";

  private TrackCommand() {}

  /// Builds the group from the arguments after its name.
  public static CommandLine commandLine(List<String> arguments) {
    return CommandGroup.commandLine(
        NAME,
        new Subcommands()
            .with("ls", Ls::new)
            .with("show", Show::new)
            .with("set", Change::new)
            .with("refresh", Refresh::new)
            .with("stop", Stop::new),
        arguments,
        "Manages the pins that track an IPNS or DNSLink name.",
        "",
        "Examples:",
        "  pinfold pin add --track /ipns/example.org",
        "  pinfold track ls");
  }

  /// A command on one tracked name.
  abstract static class OfOne extends ClientCommand {

    @Parameters(paramLabel = "ID", description = "The ID of the tracked name, from `track ls`.")
    String id = "";

    @Nullable JsonNode ask(String method, String rest, @Nullable String body) {
      return server.admin().ask(method, PATH + "/" + ApiClient.segment(id) + rest, body);
    }

    ExitCode print(@Nullable JsonNode name, String text) {
      common.output().thing(Objects.requireNonNull(name), id, text);
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "ls",
      description = "Lists tracked names with their current version and last error.",
      footer = {"", "Examples:", "  pinfold track ls", "  pinfold track ls alice"})
  static final class Ls extends ClientCommand {

    @Parameters(
        paramLabel = "OWNER",
        arity = "0..1",
        description = "List only the names of this owner.")
    @Nullable String owner;

    @Override
    protected ExitCode run() {
      ApiClient admin = server.admin();
      String path = PATH + (owner == null ? "" : "?owner=" + ApiClient.encode(owner));
      new JsonTable(common.output())
          .add(Column.whole("ID"), "id")
          .add(Column.whole("OWNER"), "owner")
          .add(Column.whole("STATUS"), "status")
          .add(Column.text("PATH", 20), "path")
          .add(Column.text("CURRENT", 12), name -> name.at("/current/cid").asText("-"))
          .add(Column.text("ERROR", 10), name -> name.at("/last_error/message").asText("-"))
          .print(admin.pages(path, "after", "tracked_names"));
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "show",
      description = "Shows a tracked name with its versions and its last resolution.",
      footer = {"", "Examples:", "  pinfold track show 0000000201f3a9c27e51"})
  static final class Show extends OfOne {
    @Override
    protected ExitCode run() {
      JsonNode name = Objects.requireNonNull(ask("GET", "", null));
      List<String> lines = new ArrayList<>();
      for (String field : List.of("path", "owner", "status", "interval", "keep")) {
        lines.add(line(field, name.path(field).asText()));
      }
      lines.add(line("last attempt", time(name.path("last_attempt"))));
      lines.add(line("last success", time(name.path("last_success"))));
      if (name.hasNonNull("last_error")) {
        lines.add(line("error", name.at("/last_error/message").asText()));
      }
      if (name.hasNonNull("pending")) {
        JsonNode pending = name.path("pending");
        lines.add(line("pending", version(pending) + "  " + pending.path("status").asText()));
      }
      String label = "current";
      for (JsonNode version : name.path("versions")) {
        lines.add(line(label, version(version)));
        label = "kept";
      }
      Output output = common.output();
      if (!output.isText()) {
        return print(name, "");
      }
      lines.forEach(output::line);
      return ExitCode.DONE;
    }

    private static String line(String label, String value) {
      return "%-14s%s".formatted(label, value);
    }

    private String version(JsonNode version) {
      return version.path("cid").asText() + "  " + time(version.path("since"));
    }

    private String time(JsonNode time) {
      return time.isTextual() ? common.output().time(time.asText()) : "never";
    }
  }

  @Command(
      name = "set",
      description = "Changes the interval of a tracked name, or the number of versions to keep.",
      footer = {"", "Examples:", "  pinfold track set 0000000201f3a9c27e51 --keep 3"})
  static final class Change extends OfOne {
    @Mixin TrackOptions options = new TrackOptions();

    @Override
    protected ExitCode run() {
      if (options.fields().isEmpty()) {
        throw common.usage("specify --interval or --keep");
      }
      return print(ask("PATCH", "", Json.text(options.fields())), "changed tracked name " + id);
    }
  }

  @Command(
      name = "refresh",
      description = "Resolves a tracked name now, and retries a version that has failed.",
      footer = {"", "Examples:", "  pinfold track refresh 0000000201f3a9c27e51"})
  static final class Refresh extends OfOne {
    @Override
    protected ExitCode run() {
      return print(ask("POST", "/refresh", null), "scheduled a resolution of " + id);
    }
  }

  @Command(
      name = "stop",
      description = "Stops tracking a name. Its versions stay pinned unless you pass --unpin.",
      footer = {"", "Examples:", "  pinfold track stop 0000000201f3a9c27e51 --unpin"})
  static final class Stop extends OfOne {
    @Option(names = "--unpin", description = "Also unpin all versions.")
    boolean unpin;

    @Override
    protected ExitCode run() {
      JsonNode left = ask("DELETE", "?unpin=" + unpin, null);
      if (left != null) {
        return print(
            left, "the removal waits for a version's request; see pinfold track show " + id);
      }
      String text = "stopped tracking " + id + (unpin ? " and unpinned it" : "; its pins stay");
      common.output().thing(Json.object("id", id, "removed", true), id, text);
      return ExitCode.DONE;
    }
  }
}
