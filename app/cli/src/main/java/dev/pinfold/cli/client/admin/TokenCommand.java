package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.JsonTable;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.PrivateFile;
import dev.pinfold.cli.command.Subcommands;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold token`.
public final class TokenCommand {

  public static final String NAME = "token";

  private TokenCommand() {}

  /// Builds the group from the arguments after its name.
  public static CommandLine commandLine(List<String> arguments) {
    Subcommands commands =
        new Subcommands().with("create", Create::new).with("ls", Ls::new).with("rm", Rm::new);
    return CommandGroup.commandLine(
        NAME,
        commands,
        arguments,
        "Creates, lists and revokes API tokens.",
        "",
        "Examples:",
        "  pinfold token create alice",
        "  pinfold token create --right read --label grafana",
        "  ipfs pin remote service add pinfold http://127.0.0.1:9097 TOKEN");
  }

  /// Returns the path of an owner's tokens or, for a null owner, of the operator tokens.
  private static String tokens(@Nullable String owner) {
    return owner == null ? "/v1/tokens" : "/v1/owners/" + ApiClient.segment(owner) + "/tokens";
  }

  /// `pinfold token create`.
  @Command(
      name = "create",
      description =
          "Creates a token for an owner or for the admin API. The secret is shown only once.",
      footer = {
        "",
        "Examples:",
        "  pinfold token create alice --label laptop --expire-in 720h",
        "  pinfold token create alice --right read",
        "  pinfold token create alice --network 192.0.2.0/24 --class eu",
        "  pinfold token create --join --tag region=eu --to join.token",
        "  pinfold token create --peer 12D3KooW... --to agent.token"
      })
  static final class Create extends ClientCommand {

    @Parameters(
        paramLabel = "OWNER",
        arity = "0..1",
        description = "The owner of the token. Omit it to create an admin API token.")
    @Nullable String owner;

    @Option(
        names = "--right",
        paramLabel = "RIGHT",
        description = {
          "The permission: read, pin (default for owners) or administer (admin API only). Each"
              + " includes the previous ones."
        })
    @Nullable String right;

    @Option(
        names = "--join",
        description =
            "Create a join token, with which any number of new agents can each get a token for"
                + " their own peer.")
    boolean join;

    @Option(
        names = "--peer",
        paramLabel = "ID",
        description = "Create a token that can do only this peer's work, for its agent.")
    @Nullable String peer;

    @Option(
        names = "--label",
        paramLabel = "TEXT",
        description =
            "A description of the token. For an admin API token, this is the caller name in the"
                + " audit log.")
    @Nullable String label;

    @Option(
        names = "--expire-in",
        paramLabel = "TIME",
        description =
            "The token's lifetime, such as 720h (default: 24h for a join token, otherwise no expiry).")
    @Nullable String expireIn;

    @Option(
        names = "--network",
        paramLabel = "CIDR",
        split = ",",
        description = "Accept the token only from these IPv4 or IPv6 addresses and ranges.")
    @Nullable List<String> networks;

    @Option(
        names = "--class",
        paramLabel = "CLASS",
        split = ",",
        description =
            "Let an owner's token create, change and remove only requests of these storage classes.")
    @Nullable List<String> classes;

    @Option(
        names = "--tag",
        paramLabel = "KEY=VALUE",
        description =
            "A tag for the peers that a join token enrolls, or for the peer of --peer. Can be"
                + " repeated.")
    @Nullable Map<String, String> tags;

    @Option(
        names = "--to",
        paramLabel = "FILE",
        description =
            "Write the token to a new file, readable only by you, instead of printing it.")
    @Nullable Path to;

    @Override
    protected ExitCode run() {
      if (join || peer != null) {
        if (owner != null || right != null || (peer != null && (join || label != null))) {
          throw common.usage(
              "--join and --peer cannot be combined with each other, an owner or --right, nor"
                  + " --peer with --label");
        }
        right = join ? "join" : "peer";
        label = peer != null ? peer : label != null ? label : "join";
      }
      if (owner == null && (right == null || label == null)) {
        throw common.usage(
            "specify an owner, or both --right and --label for an admin API token, or --join or"
                + " --peer for agents");
      }
      if (to != null) {
        PrivateFile.requireAbsent(to);
      }
      Map<String, Object> body = Json.given("right", right, "label", label, "expires_in", expireIn);
      body.putAll(Json.given("networks", networks, "classes", classes, "tags", tags));
      JsonNode token = server.admin().send("POST", tokens(owner), body);
      Output output = common.output();
      String secret = token.path("token").asText();
      if (to == null) {
        output.thing(token, secret, secret);
      } else {
        PrivateFile.write(to, secret + "\n");
      }
      output.note(
          "created token "
              + token.path("id").asText()
              + " for "
              + (owner == null ? label : owner)
              + "; save it now, because the server stores only its hash");
      return ExitCode.DONE;
    }
  }

  /// `pinfold token ls`.
  @Command(
      name = "ls",
      description = "Lists tokens. Secrets are not shown.",
      footer = {"", "Examples:", "  pinfold token ls alice", "  pinfold token ls"})
  static final class Ls extends ClientCommand {
    private static final int LABEL_LEAST = 12;

    @Parameters(
        paramLabel = "OWNER",
        arity = "0..1",
        description = "The owner of the tokens. Omit it to list admin API tokens.")
    @Nullable String owner;

    @Override
    protected ExitCode run() {
      JsonNode found = server.admin().get(tokens(owner));
      Output output = common.output();
      new JsonTable(output)
          .add(Column.whole("ID"), "id")
          .add(Column.whole("PERMISSION"), "right")
          .add(
              Column.whole("CREATED"),
              token -> output.time(token.path("created").asText(token.path("created_at").asText())))
          .add(
              Column.whole("EXPIRES"),
              token ->
                  token.path("expires_at").isTextual()
                      ? output.time(token.path("expires_at").asText())
                      : "never")
          .add(Column.text("LABEL", LABEL_LEAST), "label")
          .add(Column.whole("NETWORKS").wide(), token -> Json.joined(token.path("networks")))
          .add(Column.whole("CLASSES").wide(), token -> Json.joined(token.path("classes")))
          .add(Column.whole("TAGS").wide(), PeerTagCommand::describe)
          .print(found.path("tokens"));
      return ExitCode.DONE;
    }
  }

  /// `pinfold token rm`.
  @Command(
      name = "rm",
      description = "Revokes a token.",
      footer = {"", "Example:", "  pinfold token rm 3fa1c09b77d2"})
  static final class Rm extends ClientCommand {

    @Parameters(paramLabel = "ID", description = "The token ID, as shown by \"pinfold token ls\".")
    String id = "";

    @Override
    protected ExitCode run() {
      server.admin().ask("DELETE", "/v1/tokens/" + ApiClient.segment(id), null);
      common.output().note("revoked token " + id);
      return ExitCode.DONE;
    }
  }
}
