package dev.pinfold.cli.volume;

import dev.pinfold.base.DurationText;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Subcommands;
import dev.pinfold.volumes.keys.KeyRotation;
import dev.pinfold.volumes.keys.KeyStatus;
import dev.pinfold.volumes.keys.Keys;
import dev.pinfold.volumes.spec.KeySource;
import dev.pinfold.volumes.spec.RotationSpec;
import dev.pinfold.volumes.spec.ShardSpec;
import dev.pinfold.volumes.spec.VolumesSpec;
import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.Host;
import dev.pinfold.volumes.tool.Tool;
import dev.pinfold.volumes.tool.Zfs;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold zfs key`.
final class KeyCommands {

  static final String NAME = "key";

  private KeyCommands() {}

  /// Builds the command group for the arguments that follow its name.
  static CommandLine commandLine(List<String> arguments) {
    return CommandGroup.commandLine(
        NAME,
        new Subcommands()
            .with("status", Status::new)
            .with("load", Load::new)
            .with("unload", Unload::new)
            .with("rotate", Rotate::new)
            .with("escrow", EscrowCommand::new),
        arguments,
        "Manages the keys of encrypted datasets.",
        "",
        "Examples:",
        "  pinfold zfs key status",
        "  pinfold zfs key load main",
        "  pinfold zfs key escrow main --out main.escrow --passphrase-file words");
  }

  /// A shard and its key: a mixin.
  static final class Shard {
    @Mixin SpecOptions options = new SpecOptions();

    @Parameters(
        paramLabel = "SHARD",
        description = "The shard's name in the volumes file, or a dataset such as tank/ipfs.")
    String name = "";

    @Option(
        names = "--key-file",
        paramLabel = "FILE",
        description = "The key of a dataset that is not in a volumes file.")
    @Nullable Path keyFile;

    boolean isDataset() {
      return name.contains("/");
    }

    DatasetName dataset() {
      if (isDataset()) {
        return new DatasetName(name);
      }
      VolumesSpec spec = options.read();
      return spec.dataset(spec.shard(name));
    }

    KeySource key() {
      if (isDataset() != (keyFile != null)) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.INVALID,
                    ErrorCodes.NO_KEY,
                    "specify either a dataset with --key-file, or a shard without it")
                .with("name", name));
      }
      if (keyFile != null) {
        return new KeySource.InFile(keyFile);
      }

      ShardSpec shard = options.read().shard(name);
      KeySource key = shard.key();
      if (key == null) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.CONFLICT,
                    ErrorCodes.NO_KEY,
                    "the volumes file defines no key for this shard")
                .with("shard", name));
      }
      return key;
    }
  }

  static Keys keys() {
    return new Keys(new Zfs(new Tool(Host.HERE)));
  }

  @Command(
      name = "status",
      description = "Shows which datasets are encrypted and whether their keys are loaded.",
      footer = {"", "Example:", "  pinfold zfs key status --json | jq 'select(.loaded | not)'"})
  static final class Status implements Callable<Integer> {
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin SpecOptions options = new SpecOptions();

    @Override
    public Integer call() {
      Output output = common.output();
      VolumesSpec spec = options.read();
      for (ShardSpec shard : spec.shards().values()) {
        KeyStatus status = keys().status(spec.dataset(shard));
        if (output.isJson()) {
          output.json(
              Json.object(
                  "shard",
                  shard.name(),
                  "dataset",
                  status.dataset().text(),
                  "encryption",
                  status.encryption(),
                  "loaded",
                  status.isLoaded(),
                  "format",
                  status.format()));
        } else {
          output.line(
              shard.name()
                  + ": "
                  + (status.isEncrypted()
                      ? status.encryption()
                          + ", "
                          + (status.isLoaded() ? "the key is loaded" : "the key is not loaded")
                      : "not encrypted"));
        }
      }
      return ExitCode.DONE.number();
    }
  }

  @Command(
      name = "load",
      description = "Loads a shard's key so that its dataset can be mounted.",
      footer = {"", "Example:", "  pinfold zfs key load main && zfs mount tank/pinfold/main"})
  static final class Load implements Callable<Integer> {
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin Shard shard = new Shard();

    @Override
    public Integer call() {
      keys().load(shard.dataset(), shard.key());
      common.output().note("the key is loaded");
      return ExitCode.DONE.number();
    }
  }

  @Command(
      name = "unload",
      description = "Unloads the key of an unmounted shard.",
      footer = {"", "Example:", "  zfs unmount tank/pinfold/main", "  pinfold zfs key unload main"})
  static final class Unload implements Callable<Integer> {
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin Shard shard = new Shard();

    @Override
    public Integer call() {
      keys().unload(shard.dataset());
      common.output().note("the key is not loaded");
      return ExitCode.DONE.number();
    }
  }

  @Command(
      name = "rotate",
      description = {
        "Rotates a shard's wrapping key.",
        "Rewraps the master key with the key now named in the volumes file. The old key must be loaded",
        "or given with --old. The data is NOT re-encrypted: anyone with the old key and an old copy of",
        "the disk can recover the master key, and read both that copy and data written later. To",
        "re-encrypt, use pinfold zfs move. Replicas receive the new wrapping with the next stream.",
        "The old escrow file is then useless, so create a new one.",
        "With --older-than, the command generates the new key and stores it in --key-file. For a shard,",
        "set key.rotate in the volumes file instead."
      },
      footer = {
        "",
        "Examples:",
        "  pinfold zfs key rotate main --old /etc/pinfold/main.key.old",
        "  pinfold zfs key rotate tank/ipfs --key-file ipfs.key --older-than 90d"
      })
  static final class Rotate implements Callable<Integer> {
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin Shard shard = new Shard();

    @Option(names = "--old", paramLabel = "FILE", description = "The old key, if it is not loaded.")
    @Nullable Path old;

    @Option(
        names = "--older-than",
        paramLabel = "AGE",
        description = "Generate a new key if the current one has this age, such as 90d or 0s.")
    @Nullable String olderThan;

    @Override
    public Integer call() {
      if (olderThan != null) {
        generate(olderThan);
        return ExitCode.DONE.number();
      }

      if (old != null) {
        keys().load(shard.dataset(), new KeySource.InFile(old));
      }
      keys().change(shard.dataset(), shard.key());
      Output output = common.output();
      output.note("the key was rotated; keep the old key until all replicas have the new one");
      output.note("now create a new escrow file: pinfold zfs key escrow " + shard.name);
      return ExitCode.DONE.number();
    }

    private void generate(String age) {
      Duration every = DurationText.parse(age);
      if (every == null || every.isNegative()) {
        throw common.usage("--older-than must be a duration such as 90d");
      }
      if (old != null || !shard.isDataset() || !(shard.key() instanceof KeySource.InFile key)) {
        throw common.usage(
            "--older-than requires a dataset and --key-file, and excludes --old; for a shard, set key.rotate in the volumes file");
      }
      boolean rotated =
          new KeyRotation(LayoutCommands.zfs(), shard.dataset(), key, new RotationSpec(every, null))
              .runIfDue(Instant.now());
      Output output = common.output();
      if (output.isJson()) {
        output.json(Json.object("dataset", shard.name, "rotated", rotated));
      }
      output.note(
          rotated
              ? "the key was rotated; earlier backups and escrow files no longer open the dataset"
              : "the key is not yet " + age + " old; nothing was changed");
    }
  }
}
