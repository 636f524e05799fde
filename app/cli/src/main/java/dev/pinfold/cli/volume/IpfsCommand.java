package dev.pinfold.cli.volume;

import dev.pinfold.base.SizeText;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.volumes.keys.Keys;
import dev.pinfold.volumes.layout.IpfsLayout;
import dev.pinfold.volumes.plan.Execution;
import dev.pinfold.volumes.plan.Plan;
import dev.pinfold.volumes.spec.KeySource;
import dev.pinfold.volumes.spec.Tier;
import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.Zfs;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold zfs ipfs`.
@Command(
    name = "ipfs",
    description = {
      "Creates the datasets for a storage host's Kubo repository.",
      "DATASET stores the configuration and the pin datastore, and DATASET/blocks stores the blocks.",
      "Prints the plan, and applies it with --yes. Run the command again to resume it, or to change",
      "the tier or the quota. It needs no volumes file."
    },
    footer = {
      "",
      "Examples:",
      "  pinfold zfs ipfs tank/ipfs --tier cold",
      "  pinfold zfs ipfs tank/ipfs --tier cold --mountpoint /srv/ipfs --yes",
      "  pinfold zfs ipfs tank/ipfs --tier hot --key-file /etc/pinfold/ipfs.key --yes"
    })
final class IpfsCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();

  @Parameters(paramLabel = "DATASET", description = "The new dataset, such as tank/ipfs.")
  String dataset = "";

  @Option(
      names = "--tier",
      required = true,
      paramLabel = "TIER",
      description = "The host's tier: hot, warm or cold. It selects the compression of blocks.")
  String tier = "";

  @Option(
      names = "--mountpoint",
      paramLabel = "DIR",
      description = "The repository directory (default: below the parent dataset's mountpoint).")
  @Nullable Path mountpoint;

  @Option(
      names = "--quota",
      paramLabel = "SIZE",
      description = "The space limit for both datasets, such as 4TB; 0 removes it.")
  @Nullable String quota;

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "Encrypt both datasets with this key of 64 hexadecimal digits.")
  @Nullable Path keyFile;

  @Option(
      names = "--property",
      paramLabel = "NAME=VALUE",
      description = "Override a ZFS property of the blocks dataset. Repeatable.")
  Map<String, String> properties = new TreeMap<>();

  @Option(names = "--yes", description = "Apply the plan.")
  boolean yes;

  @Override
  public Integer call() {
    IpfsLayout layout = layout();
    Output output = common.output();
    Zfs zfs = LayoutCommands.zfs();
    Plan plan = layout.plan(zfs);
    PlanText.print(plan, output);
    output.flush();
    if (yes) {
      new Execution(zfs.tool(), Keys::input, _ -> {}).run(plan, () -> layout.plan(zfs), false);
      Path directory = layout.directory(zfs);
      output.note("the datasets are ready; for a new repository, continue with:");
      output.note("  chown -R KUBO_USER: " + directory);
      output.note("  IPFS_PATH=" + directory + " ipfs init      (as that user)");
      output.note("  pinfold agent --dataset " + dataset + " --tier " + tier + " ...");
    } else if (!plan.isEmpty()) {
      output.note("nothing was changed; add --yes to proceed");
    }
    return ExitCode.DONE.number();
  }

  private IpfsLayout layout() {
    Tier chosen =
        Stream.of(Tier.values())
            .filter(one -> one.name().toLowerCase(Locale.ROOT).equals(tier))
            .findAny()
            .orElseThrow(() -> common.usage("--tier must be hot, warm or cold"));
    Long bytes = quota == null ? null : Long.valueOf(SizeText.parse(quota));
    if (bytes != null && bytes < 0) {
      throw common.usage("--quota must be a size such as 4TB");
    }
    if (!properties.keySet().stream().allMatch(name -> name.matches("[a-z][a-z0-9_]*"))) {
      throw common.usage("--property must name a ZFS property, as in compression=zstd-9");
    }
    return new IpfsLayout(
        new DatasetName(dataset),
        chosen,
        mountpoint == null ? null : mountpoint.toAbsolutePath().normalize(),
        bytes,
        keyFile == null ? null : new KeySource.InFile(keyFile),
        properties);
  }
}
