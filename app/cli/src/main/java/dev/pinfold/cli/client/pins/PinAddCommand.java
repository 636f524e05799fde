package dev.pinfold.cli.client.pins;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.client.PeerNames;
import dev.pinfold.cli.client.PinPaths;
import dev.pinfold.cli.command.ExitCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold pin add`.
@Command(
    name = "add",
    description = "Pins CIDs, or the targets of paths such as /ipfs/CID/a.",
    footer = {
      "",
      "Examples:",
      "  pinfold pin add --name photos --metadata album=2024 CID",
      "  pinfold pin add -r 2 --expire-in 72h CID1 CID2",
      "  pinfold pin add --tag backup --tag 2026 --priority high CID",
      "  pinfold pin add --wait CID",
      "  pinfold pin add --server https://pins.example.org --token-file alice.token CID",
      "  pinfold pin add --track --keep 3 /ipns/example.org"
    })
final class PinAddCommand extends ClientCommand {

  @Mixin PinWaitOptions waiting = new PinWaitOptions();
  @Mixin TrackOptions tracking = new TrackOptions();

  @Parameters(paramLabel = "CID", arity = "1..*", description = "CIDs or paths.")
  List<String> cids = List.of();

  @Option(
      names = {"-n", "--name"},
      paramLabel = "NAME",
      description = "A name for the pin.")
  @Nullable String name;

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      description = "The pin mode: recursive (default), or direct for the root block only.")
  @Nullable String mode;

  @Option(
      names = {"-r", "--replication"},
      paramLabel = "N",
      description = "Replication factor; -1 pins on all peers. Overrides --rmin and --rmax.")
  @Nullable Integer replication;

  @Option(
      names = {"--rmin", "--replication-min"},
      paramLabel = "N",
      description = "Minimum replication factor.")
  @Nullable Integer replicationMin;

  @Option(
      names = {"--rmax", "--replication-max"},
      paramLabel = "N",
      description = "Maximum replication factor.")
  @Nullable Integer replicationMax;

  @Option(
      names = {"--allocs", "--allocations"},
      paramLabel = "PEER,...",
      description = "Preferred peers, by ID or name.")
  @Nullable String allocations;

  @Mixin ClassOptions storage = new ClassOptions();

  @Option(
      names = "--expire-in",
      paramLabel = "TIME",
      description = "TTL: unpin automatically after this duration, such as 72h.")
  @Nullable String expireIn;

  @Option(
      names = "--metadata",
      paramLabel = "KEY=VALUE",
      description = "Add a metadata entry. May be repeated.")
  Map<String, String> metadata = Map.of();

  @Option(names = "--tag", paramLabel = "TAG", description = "Add a tag. May be repeated.")
  List<String> tags = List.of();

  @Option(
      names = "--priority",
      paramLabel = "PRIORITY",
      description = "The pinning priority: critical, high, normal (default) or low.")
  @Nullable String priority;

  @Option(
      names = "--origins",
      paramLabel = "ADDRESS,...",
      description = "Multiaddresses of peers that provide the content.")
  @Nullable String origins;

  @Option(
      names = "--track",
      description = "Keep following each /ipns/ path as its name changes. Uses the admin API.")
  boolean track;

  @Option(
      names = "--owner",
      paramLabel = "OWNER",
      description =
          "With --track, the owner (default: that of the token, or else of the cluster API).")
  @Nullable String owner;

  @Override
  protected ExitCode run() throws InterruptedException {
    if (track) {
      return track();
    }
    if (owner != null || !tracking.fields().isEmpty()) {
      throw common.usage("--owner, --interval and --keep need --track");
    }
    waiting.start(common, server);
    OwnerRequests own = OwnerRequests.connect(server);
    if (own != null) {
      return addAsOwner(own);
    }
    ApiClient cluster = server.cluster();
    Map<String, @Nullable Object> options = options(cluster);
    ExitCode code = ExitCode.DONE;
    for (String cid : cids) {
      String path = PinPaths.of(PinArguments.cidOrPath(cid, server));
      JsonNode pin = cluster.ask("POST", path + PinPaths.query(options), null);
      code = waiting.print(cluster, pin, "pinned", common, code);
    }
    return code;
  }

  private ExitCode addAsOwner(OwnerRequests own) throws InterruptedException {
    if ("direct".equals(checkedMode()) || allocations != null) {
      throw common.usage("--mode direct and --allocations are not available with an owner's token");
    }
    Map<String, @Nullable Object> change = adminOptions();
    change.put("add_tags", tags);
    change.put("expire_in", expireIn);
    change.values().removeIf(Objects::isNull);
    ExitCode code = ExitCode.DONE;
    for (String cid : cids) {
      code = waiting.print(own, own.add(CidText.of(cid), change, storage), common, code);
    }
    return code;
  }

  private ExitCode track() {
    if (mode != null || expireIn != null || waiting.wait) {
      throw common.usage("--track cannot be combined with --mode, --expire-in or --wait");
    }
    ApiClient admin = server.admin();
    Map<String, Object> body = tracking.fields();
    body.put("pin", trackedOptions(admin));
    if (owner != null) {
      body.put("owner", owner);
    }
    for (String path : cids) {
      body.put("path", path);
      JsonNode tracked = admin.send("POST", TrackCommand.PATH, body);
      String id = tracked.path("id").asText();
      common.output().thing(tracked, id, "tracking " + tracked.path("path").asText() + " as " + id);
    }
    return ExitCode.DONE;
  }

  /// Returns the options that requests and tracked names have in common in the admin API.
  private Map<String, @Nullable Object> adminOptions() {
    Map<String, @Nullable Object> options = new LinkedHashMap<>();
    options.put("name", name);
    options.put("replication_min", replication == null ? replicationMin : replication);
    options.put("replication_max", replication == null ? replicationMax : replication);
    options.put("origins", origins == null ? null : List.of(origins.split(",", -1)));
    options.put("metadata", metadata);
    options.put("priority", priority);
    return options;
  }

  private Map<String, @Nullable Object> trackedOptions(ApiClient admin) {
    Map<String, @Nullable Object> options = adminOptions();
    if (allocations != null) {
      PeerNames peers = PeerNames.of(admin);
      options.put(
          "user_allocations", List.of(allocations.split(",", -1)).stream().map(peers::id).toList());
    }
    options.put("tags", tags);
    storage.addTo(options);
    options.values().removeIf(Objects::isNull);
    return options;
  }

  /// The IPFS Cluster API reads every unknown mode as recursive.
  private @Nullable String checkedMode() {
    String word = mode == null ? null : mode.toLowerCase(Locale.ROOT);
    if (word != null && !List.of("", "recursive", "direct").contains(word)) {
      throw common.usage("--mode must be recursive or direct");
    }
    return word;
  }

  private Map<String, @Nullable Object> options(ApiClient cluster) {
    Map<String, @Nullable Object> options = new LinkedHashMap<>();
    options.put("name", name);
    options.put("mode", checkedMode());
    options.put("replication", replication);
    options.put("replication-min", replicationMin);
    options.put("replication-max", replicationMax);
    options.put("user-allocations", PeerNames.ids(cluster, allocations));
    options.put("expire-in", expireIn);
    options.put("origins", origins);
    options.put("tag", tags);
    storage.addTo(options);
    options.put("priority", priority);
    metadata.forEach((key, value) -> options.put("meta-" + key, value));
    return options;
  }
}
