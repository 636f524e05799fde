package dev.pinfold.cli.client.pins;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.client.PinPaths;
import dev.pinfold.cli.command.ExitCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold pin update`.
@Command(
    name = "update",
    description =
        "Pins a new version of pinned content. The new pin copies the options of the old one"
            + " and reuses its blocks. The old pin is kept.",
    footer = {"", "Example:", "  pinfold pin update OLD NEW && pinfold pin rm OLD"})
final class PinUpdateCommand extends ClientCommand {

  @Mixin PinWaitOptions waiting = new PinWaitOptions();

  @Parameters(index = "0", paramLabel = "OLD", description = "The CID that is pinned.")
  String old = "";

  @Parameters(index = "1", paramLabel = "NEW", description = "The CID to pin.")
  String updated = "";

  @Option(
      names = {"-n", "--name"},
      paramLabel = "NAME",
      description = "The name (default: the name of the old pin).")
  @Nullable String name;

  @Option(
      names = "--tag",
      paramLabel = "TAG",
      description = "Add a tag instead of copying the old pin's tags. May be repeated.")
  List<String> tags = List.of();

  @Option(
      names = "--priority",
      paramLabel = "PRIORITY",
      description = "The priority: critical, high or low (default: that of the old pin).")
  @Nullable String priority;

  @Option(
      names = "--expire-in",
      paramLabel = "TIME",
      description = "TTL: unpin automatically after this duration, such as 72h.")
  @Nullable String expireIn;

  @Override
  protected ExitCode run() throws InterruptedException {
    waiting.start(common, server);
    ApiClient cluster = server.cluster();
    String from = PinArguments.cid(old, server);
    String to = PinArguments.cidOrPath(updated, server);
    if (from.equals(to)) {
      // The IPFS Cluster API would reset the pin's options, and "pin rm OLD" would then remove it.
      throw common.usage("OLD and NEW are the same CID; use \"pin add\" to set a pin's options");
    }
    Map<String, @Nullable Object> options = new LinkedHashMap<>();
    options.put("pin-update", from);
    options.put("name", name);
    options.put("expire-in", expireIn);
    options.put("tag", tags);
    options.put("priority", priority);
    JsonNode pin = cluster.ask("POST", PinPaths.of(to) + PinPaths.query(options), null);
    return waiting.print(cluster, pin, "pinned", common, ExitCode.DONE);
  }
}
