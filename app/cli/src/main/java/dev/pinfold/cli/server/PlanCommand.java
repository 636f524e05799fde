package dev.pinfold.cli.server;

import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cql.capacity.CapacityPlan;
import dev.pinfold.cql.capacity.Demand;
import dev.pinfold.cql.capacity.Quantity;
import dev.pinfold.cql.capacity.Sizes;
import dev.pinfold.shards.plan.Policy;
import dev.pinfold.shards.plan.Sizing;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold plan`.
@Command(
    name = "plan",
    description = {
      "Estimates the capacity needed for a CQL store or for shards.",
      "Prints disk space, node count, write load and partition sizes, and any exceeded limits.",
      "The estimate uses measured row sizes and does not contact a cluster.",
      "Exits with 3 if a hard limit is exceeded."
    },
    footer = {
      "",
      "Write numbers as 1000, 1e12, 10k or 1T, and sizes as 8TB.",
      "",
      "Examples:",
      "  pinfold plan --pins 100M --peers 50 --owners 10k",
      "  pinfold plan --pins 1e12 --peers 10000 --owners 1e7 --largest-owner 1e11",
      "  pinfold plan --pins 1G --peers 200 --changes-per-second 2k --json",
      "  pinfold plan --pins 1G --peers 200 --data-centres 2 --node-disk 4TB",
      "  pinfold plan --documents 2.5PB --node-disk 2TB"
    })
public final class PlanCommand implements Callable<Integer> {

  private static final double SECONDS_OF_YEAR = 365 * 86_400;
  private static final double OWNERS = 1_000;
  private static final double SHARE_OF_LARGEST = 0.1;
  private static final double LARGEST = 1e15;

  @Mixin CommonOptions common = new CommonOptions();

  @Option(names = "--pins", paramLabel = "N", description = "The number of pinned CIDs.")
  String pins = "";

  @Option(names = "--peers", paramLabel = "N", description = "The number of IPFS peers.")
  String peers = "";

  @Option(
      names = "--replication",
      paramLabel = "N",
      defaultValue = "3",
      description = "The database replication factor per data centre (default: ${DEFAULT-VALUE}).")
  String replication = "";

  @Option(
      names = "--data-centres",
      paramLabel = "N",
      defaultValue = "1",
      description = "The number of data centres with replicas (default: ${DEFAULT-VALUE}).")
  String dataCentres = "";

  @Option(
      names = "--copies",
      paramLabel = "N",
      description =
          "The number of IPFS peers per pin (default: 3, or all peers if there are fewer).")
  @Nullable String copies;

  @Option(
      names = "--requests-per-pin",
      paramLabel = "N",
      defaultValue = "1",
      description = "The mean number of requests per CID (default: ${DEFAULT-VALUE}).")
  String requestsPerPin = "";

  @Option(
      names = "--busiest-pin",
      paramLabel = "N",
      defaultValue = "100",
      description =
          "The number of requests for the most requested CID within ten days (default:"
              + " ${DEFAULT-VALUE}).")
  String busiestPin = "";

  @Option(
      names = "--owners",
      paramLabel = "N",
      description =
          "The number of owners with requests (default: 1000, or the number of requests if that"
              + " is lower).")
  @Nullable String owners;

  @Option(
      names = "--largest-owner",
      paramLabel = "N",
      description =
          "The number of requests of the largest owner (default: a tenth of all requests, or an"
              + " even share if that is larger).")
  @Nullable String largestOwner;

  @Option(
      names = "--name-bytes",
      paramLabel = "N",
      description = "The mean length of a pin name in bytes (default: as in the measured sample).")
  @Nullable String nameBytes;

  @Option(
      names = "--metadata-entries",
      paramLabel = "N",
      description =
          "The mean number of metadata entries per request (default: as in the measured"
              + " sample).")
  @Nullable String metadataEntries;

  @Option(
      names = "--changes-per-second",
      paramLabel = "N",
      description =
          "Requests created or removed per second, half of each (default: assumes that a"
              + " request lives for one year).")
  @Nullable String changesPerSecond;

  @Option(
      names = "--expiring",
      paramLabel = "SHARE",
      defaultValue = "0",
      description = "The fraction of requests with a TTL, from 0 to 1 (default: 0).")
  String expiring = "";

  @Option(
      names = "--operation-ids",
      paramLabel = "SHARE",
      defaultValue = "0",
      description = "The fraction of changes with an Idempotency-Key, from 0 to 1 (default: 0).")
  String operationIds = "";

  @Option(
      names = "--servers",
      paramLabel = "N",
      description =
          "The number of Pinfold servers (default: one per 1,000 changes per second, at least"
              + " 2, and up to 1,024 for a daily backup).")
  @Nullable String servers;

  @Option(
      names = "--node-disk",
      paramLabel = "BYTES",
      defaultValue = "8TB",
      description = "The disk size of each database node (default: ${DEFAULT-VALUE}).")
  String nodeDisk = "";

  @Option(
      names = "--utilisation",
      paramLabel = "SHARE",
      defaultValue = "0.5",
      description =
          "The fraction of each disk used for data; the rest is reserved for compaction"
              + " (default: ${DEFAULT-VALUE}).")
  String utilisation = "";

  @Option(
      names = "--node-writes",
      paramLabel = "N",
      defaultValue = "20k",
      description = "The rows that one node can write per second (default: ${DEFAULT-VALUE}).")
  String nodeWrites = "";

  @Option(
      names = "--node-stream",
      paramLabel = "BYTES",
      defaultValue = "50MB",
      description =
          "The bytes per second that one node can stream or repair in addition to its normal"
              + " load (default: ${DEFAULT-VALUE}).")
  String nodeStream = "";

  @Option(
      names = "--documents",
      paramLabel = "BYTES",
      description =
          "Plan a sharded document database of this size, including indexes, instead of --pins."
              + " Uses --replication, --node-disk and --node-stream.")
  @Nullable String documents;

  @Option(
      names = "--shard-size",
      paramLabel = "BYTES",
      description =
          "The size at which a shard is split (default: the default of shards.split-size).")
  @Nullable String shardSize;

  private Sizing.Demand ofDocuments(String bytes) {
    Policy usual = Policy.DEFAULT;
    Policy policy =
        new Policy(
            (int) Quantity.parse("replication", replication, 1, 7),
            shardSize == null
                ? usual.splitBytes()
                : (long) Quantity.parse("shard-size", shardSize, 1e6, LARGEST),
            usual.hotRate(),
            usual.movesPerNode(),
            usual.movesMax(),
            usual.leastGain(),
            usual.pause(),
            usual.mergePause());
    return new Sizing.Demand(
        Quantity.parse("documents", bytes, 1, 1e20),
        policy,
        Quantity.parse("node-disk", nodeDisk, 1e8, LARGEST),
        Sizing.COPIES_MAX,
        Sizing.COPY_MEMORY,
        Quantity.parse("node-stream", nodeStream, 1, LARGEST));
  }

  @Override
  public Integer call() {
    Output output = common.output();
    if (documents == null ? pins.isEmpty() || peers.isEmpty() : !pins.isEmpty()) {
      throw common.usage("specify either --pins and --peers, or --documents");
    }
    if (documents != null) {
      return SizingPrinter.print(ofDocuments(documents), output).number();
    }
    Sizes sizes = Sizes.measured();
    CapacityPlan plan = CapacityPlan.of(demand(sizes), sizes);
    PlanPrinter printer = new PlanPrinter(output, sizes);
    if (output.isJson()) {
      printer.json(plan);
    } else {
      printer.text(plan);
    }
    return (plan.isBroken() ? ExitCode.INVALID : ExitCode.DONE).number();
  }

  private Demand demand(Sizes sizes) {
    double pinned = number("pins", pins);
    double perPin = number("requests-per-pin", requestsPerPin);
    double requests = pinned * perPin;
    double of = number("peers", peers);
    double who = number("owners", owners, Math.min(OWNERS, requests));
    return new Demand(
        pinned,
        perPin,
        number("busiest-pin", busiestPin),
        who,
        number("largest-owner", largestOwner, Math.max(SHARE_OF_LARGEST, 1 / who) * requests),
        of,
        number("copies", copies, Math.min(3, of)),
        number("name-bytes", nameBytes, sizes.sampled("name-bytes")),
        number("metadata-entries", metadataEntries, sizes.sampled("metadata-entries")),
        number("changes-per-second", changesPerSecond, 2 * requests / SECONDS_OF_YEAR),
        number("expiring", expiring),
        number("operation-ids", operationIds),
        number("replication", replication),
        number("data-centres", dataCentres),
        number("servers", servers, 0),
        new Demand.Node(
            number("node-disk", nodeDisk),
            number("utilisation", utilisation),
            number("node-writes", nodeWrites),
            number("node-stream", nodeStream)));
  }

  private static double number(String field, String text) {
    return Quantity.parse(field, text, 0, LARGEST);
  }

  private static double number(String field, @Nullable String text, double otherwise) {
    return text == null ? otherwise : number(field, text);
  }
}
