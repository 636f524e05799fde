package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.DurationText;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.JsonTable;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Progress;
import dev.pinfold.cli.command.Subcommands;
import dev.pinfold.cli.command.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold denylist`.
public final class DenylistCommand {

  public static final String NAME = "denylist";

  private static final int REMOVALS = 100;
  private static final Duration POLL = Duration.ofMillis(250);

  private DenylistCommand() {}

  /// Builds the group from the arguments after its name.
  public static CommandLine commandLine(List<String> arguments) {
    return CommandGroup.commandLine(
        NAME,
        new Subcommands()
            .with("status", Status::new)
            .with("check", Check::new)
            .with("purge", Purge::new),
        arguments,
        "Shows the denylist and removes the pins that it denies.",
        "",
        "Examples:",
        "  pinfold serve --set denylist.files=badbits.deny",
        "  pinfold denylist purge");
  }

  private static JsonNode get(ApiClient admin, String rest) {
    return admin.get("/v1/denylist" + rest);
  }

  private static String rule(JsonNode denial) {
    String reason = denial.path("reason").asText();
    return denial.path("list").asText()
        + ", line "
        + denial.path("line").asText()
        + (reason.isEmpty() ? "" : ": " + reason);
  }

  @Command(
      name = "status",
      description = "Lists the denylist files. Exits with 1 if a file is invalid.",
      footer = {"", "Examples:", "  pinfold denylist status"})
  static final class Status extends ClientCommand {

    @Override
    protected ExitCode run() {
      Output output = common.output();
      JsonNode files = get(server.admin(), "").path("files");
      if (files.isEmpty()) {
        output.note("the server has no denylist; set denylist.files");
      }
      new JsonTable(output)
          .add(Column.whole("FILE"), "path")
          .add(Column.text("NAME", 10), "name")
          .add(Column.number("RULES"), "rules")
          .add(
              Column.whole("LOADED"),
              file ->
                  file.hasNonNull("loaded") ? output.time(file.path("loaded").asText()) : "never")
          .add(Column.whole("ERROR"), file -> file.path("error").asText("-"))
          .print(files);
      boolean invalid = files.valueStream().anyMatch(file -> file.hasNonNull("error"));
      return invalid ? ExitCode.NOT_FOUND : ExitCode.DONE;
    }
  }

  @Command(
      name = "check",
      description = "Shows the rule that denies a CID or path. Exits with 1 if there is one.",
      footer = {"", "Examples:", "  pinfold denylist check /ipns/example.org"})
  static final class Check extends ClientCommand {

    @Parameters(paramLabel = "PATH", description = "A CID, or a path under /ipfs or /ipns.")
    String path = "";

    @Override
    protected ExitCode run() {
      JsonNode result = get(server.admin(), "/check?path=" + ApiClient.encode(path));
      boolean denied = result.path("denied").asBoolean();
      common
          .output()
          .thing(
              result,
              denied ? "denied" : "allowed",
              denied ? "denied by " + rule(result) : "allowed");
      return denied ? ExitCode.NOT_FOUND : ExitCode.DONE;
    }
  }

  @Command(
      name = "purge",
      description =
          "Lists the pins that the denylist denies. With --yes, also removes them for all owners,"
              + " runs a garbage collection on each daemon that has denied blocks, and exits with 1"
              + " unless these blocks are gone from every daemon. It names the other pins that contain them.",
      footer = {"", "Examples:", "  pinfold denylist purge", "  pinfold denylist purge --yes"})
  static final class Purge extends ClientCommand {

    @Option(names = "--yes", description = "Remove the pins. Without it, this is a dry run.")
    boolean yes;

    @Option(
        names = "--wait-timeout",
        paramLabel = "TIME",
        description = "Maximum time to wait for the peers to unpin (default: 1m).")
    String waitTimeout = "1m";

    @Override
    protected ExitCode run() throws InterruptedException {
      Duration timeout = DurationText.parse(waitTimeout);
      if (timeout == null) {
        throw common.usage("--wait-timeout must be a duration such as 30s or 5m");
      }
      ApiClient admin = server.admin();
      Output output = common.output();
      List<String> cids = scan(admin, output);
      if (!yes) {
        output.note(
            cids.isEmpty()
                ? "no pin is on the denylist; add --yes to check the blocks inside the pins too"
                : "dry run; denied pins: " + cids.size() + "; add --yes to remove them");
        return ExitCode.DONE;
      }
      long pins = 0;
      long requests = 0;
      for (int from = 0; from < cids.size(); from += REMOVALS) {
        List<String> batch = cids.subList(from, Math.min(cids.size(), from + REMOVALS));
        JsonNode removed = admin.send("POST", "/v1/denylist/removals", Json.object("cids", batch));
        pins += removed.path("pins").asLong();
        requests += removed.path("requests").asLong();
      }
      server.waitTimeout().start(timeout);
      int remaining = awaitUnpins(admin, output, cids);
      server.waitTimeout().stop();
      SortedMap<String, JsonNode> containing = new TreeMap<>();
      int unclean = deleteBlocks(admin, output, containing);
      containing.values().forEach(pin -> printContaining(pin, output));
      output.note(
          Json.object(
              "pins",
              pins,
              "requests",
              requests,
              "still_pinned",
              remaining,
              "failed_daemons",
              unclean,
              "containing_pins",
              containing.size()),
          "removed pins: " + pins + "; removed requests: " + requests);
      if (remaining == 0 && unclean == 0) {
        return ExitCode.DONE;
      }
      output.note(
          "the purge is incomplete; CIDs still pinned: "
              + remaining
              + "; pins that contain denied blocks: "
              + containing.size()
              + "; daemons that may have denied blocks: "
              + unclean
              + "; fix the cause and run it again (see docs/guides/denylist.md)");
      return ExitCode.NOT_FOUND;
    }

    private static void printContaining(JsonNode pin, Output output) {
      String owners = owners(pin);
      output.note(
          pin,
          "%s contains the denied block %s; %s"
              .formatted(
                  pin.path("cid").asText(),
                  pin.path("block").asText(),
                  owners.isEmpty() ? "it has no request" : "owners: " + owners));
    }

    private static String owners(JsonNode pin) {
      return Json.joined(pin.path("owners"));
    }

    /// Deletes the denied blocks. Returns the number of daemons that may still have some.
    ///
    /// @param containing receives the pins that contain one, by CID
    private static int deleteBlocks(
        ApiClient admin, Output output, Map<String, JsonNode> containing) {
      List<String> failed = new ArrayList<>();
      admin.lines(
          "POST",
          "/v1/denylist/collections",
          daemon -> {
            String peer = daemon.path("peer").asText();
            daemon.path("containing").forEach(pin -> containing.put(pin.path("cid").asText(), pin));
            if (daemon.hasNonNull("error")) {
              failed.add(peer);
              output.note(peer + " may still have denied blocks: " + daemon.path("error").asText());
            } else if (daemon.path("removed").asLong() > 0) {
              output.note("collected on " + peer + "; removed blocks: " + daemon.path("removed"));
            }
          });
      return failed.size();
    }

    /// Waits until each pin is gone or its peers cannot unpin it. Returns the number that remain.
    private int awaitUnpins(ApiClient admin, Output output, List<String> cids)
        throws InterruptedException {
      int remaining = 0;
      for (String cid : cids) {
        JsonNode peers = peers(admin, cid);
        while (peers.valueStream().anyMatch(peer -> !peer.hasNonNull("error"))
            && !server.waitTimeout().hasExpired()) {
          Thread.sleep(POLL);
          peers = peers(admin, cid);
        }
        for (JsonNode peer : peers) {
          output.note(
              "%s is still pinned on %s: %s"
                  .formatted(
                      cid,
                      peer.path("peer").asText(),
                      peer.path("error")
                          .asText("timed out with the status " + peer.path("status").asText())));
        }
        remaining += peers.isEmpty() ? 0 : 1;
      }
      return remaining;
    }

    private static JsonNode peers(ApiClient admin, String cid) {
      return get(admin, "/matches?cid=" + cid).at("/matches/0/peers");
    }

    /// Prints the denied pins and returns their CIDs.
    private static List<String> scan(ApiClient admin, Output output) {
      List<String> cids = new ArrayList<>();
      try (Table table =
              output.table(
                  Column.whole("CID"),
                  Column.number("REQUESTS"),
                  Column.text("OWNERS", 10),
                  Column.text("RULE", 10),
                  Column.number("PEERS"));
          Progress progress = output.progress("pins", 0)) {
        long scanned = 0;
        String next = "";
        while (next != null) {
          JsonNode page = get(admin, "/matches" + (next.isEmpty() ? "" : "?after=" + next));
          for (JsonNode match : page.path("matches")) {
            cids.add(match.path("cid").asText());
            table.row(
                match,
                cids.getLast(),
                match.path("requests").asText(),
                owners(match),
                rule(match),
                String.valueOf(match.path("peers").size()));
          }
          scanned += page.path("scanned").asLong();
          progress.at(scanned);
          next = page.path("next").textValue();
        }
      }
      return cids;
    }
  }
}
