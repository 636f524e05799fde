package dev.pinfold.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.node.config.MemberAddress;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// The commands that change cluster membership and leadership.
final class MemberCommands {

  private MemberCommands() {}

  /// The base class of commands that send one change to the admin API.
  abstract static class Change extends ClientCommand {

    JsonNode ask(String method, String path, String name, @Nullable Object body) {
      return server.admin().send(method, "/v1/cluster/" + path + ApiClient.segment(name), body);
    }

    ExitCode done(JsonNode status, String name, String text) {
      common.output().thing(status, name, text);
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "add",
      description = "Adds a member; it becomes a voter once it has caught up.",
      footer = {"", "Example:", "  pinfold cluster add four=10.0.0.4:9098"})
  static final class Add extends Change {
    @Parameters(
        paramLabel = "NAME=HOST:PORT",
        description = "Name and advertised address of the new member.")
    String member = "";

    @Override
    protected ExitCode run() {
      MemberAddress added = MemberAddress.of(member);
      JsonNode status =
          ask("PUT", "members/", added.name(), Json.object("address", added.address().toString()));
      String all =
          status
              .path("members")
              .valueStream()
              .map(one -> one.path("name").asText() + "=" + one.path("address").asText())
              .collect(Collectors.joining(","));
      return done(
          status,
          added.name(),
          added.name()
              + " was added; start it with an empty data directory and: --store replicated --cluster "
              + all);
    }
  }

  @Command(
      name = "remove",
      description = "Removes a member, running or not.",
      footer = {
        "",
        "Example:",
        "  pinfold cluster remove three",
        "Fails if the remaining members would have no quorum. Use drain if it stores documents."
      })
  static final class Remove extends Change {
    @Parameters(paramLabel = "NAME", description = "Member name.")
    String name = "";

    @Override
    protected ExitCode run() {
      return remove(server.admin(), name, common.output());
    }
  }

  /// Removes a member, prints the result and returns the exit code.
  static ExitCode remove(ApiClient admin, String name, Output output) {
    JsonNode status = admin.send("DELETE", "/v1/cluster/members/" + ApiClient.segment(name), null);
    int left = status.path("members").size();
    output.thing(
        status,
        name,
        name
            + " was removed and can be stopped; of the "
            + left
            + " remaining members, "
            + (left - 1) / 2
            + " may fail");
    return ExitCode.DONE;
  }

  @Command(
      name = "transfer",
      description = "Transfers leadership to another member.",
      footer = {"", "Example:", "  pinfold cluster transfer two"})
  static final class Transfer extends Change {
    @Parameters(paramLabel = "NAME", description = "Member name.")
    String name = "";

    @Override
    protected ExitCode run() {
      return done(ask("POST", "transfer?to=", name, null), name, name + " is the leader");
    }
  }
}
