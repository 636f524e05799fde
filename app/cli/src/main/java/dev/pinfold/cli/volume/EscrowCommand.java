package dev.pinfold.cli.volume;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Input;
import dev.pinfold.volumes.keys.Escrow;
import dev.pinfold.volumes.keys.KeyBytes;
import dev.pinfold.volumes.keys.KeyReader;
import dev.pinfold.volumes.tool.DatasetName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold zfs key escrow`.
@Command(
    name = "escrow",
    description = {
      "Backs up, tests or restores a shard's key.",
      "Use --out to write the key to a passphrase-encrypted escrow file, to be stored elsewhere.",
      "--test checks that an escrow file unlocks the dataset, without loading or changing anything.",
      "--restore then writes the recovered key to a file."
    },
    footer = {
      "",
      "Examples:",
      "  pinfold zfs key escrow main --out main.escrow --passphrase-file -",
      "  pinfold zfs key escrow main --test main.escrow --passphrase-file -",
      "  pinfold zfs key escrow main --test main.escrow --passphrase-file - \\",
      "      --restore /etc/pinfold/main.key"
    })
final class EscrowCommand implements Callable<Integer> {

  private static final int INPUT_MAX = 8192;

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin KeyCommands.Shard shard = new KeyCommands.Shard();

  @Option(names = "--out", paramLabel = "FILE", description = "Write a new escrow file.")
  @Nullable Path out;

  @Option(names = "--test", paramLabel = "FILE", description = "Test an escrow file.")
  @Nullable String test;

  @Option(
      names = "--restore",
      paramLabel = "FILE",
      description = "Write the key to a new file if the test succeeds.")
  @Nullable Path restore;

  @Option(
      names = "--passphrase-file",
      required = true,
      paramLabel = "FILE",
      description = "Read the passphrase from the first line of FILE; - for standard input.")
  String passphraseFile = "";

  @Option(
      names = "--source",
      paramLabel = "DATASET",
      description = "The dataset named in the escrow file, when testing it on a replica.")
  @Nullable String source;

  @Override
  public Integer call() {
    if ((out == null) == (test == null) || (restore != null && test == null)) {
      throw common.usage("specify either --out, or --test with an optional --restore");
    }
    DatasetName dataset = shard.dataset();
    char[] passphrase = Escrow.passphrase(read(passphraseFile));
    try {
      if (out != null) {
        write(dataset, passphrase, out);
      } else if (test != null) {
        test(dataset, passphrase, test);
      }
    } finally {
      Arrays.fill(passphrase, '\0');
    }
    return ExitCode.DONE.number();
  }

  private void write(DatasetName dataset, char[] passphrase, Path file) {
    try (KeyBytes key = KeyReader.read(shard.key())) {
      // Only a key that opens the dataset is worth keeping.
      KeyCommands.keys().test(dataset, key);
      create(
          file,
          Escrow.wrap(dataset, key, passphrase, new SecureRandom())
              .getBytes(StandardCharsets.UTF_8));
    }
    common.output().note("escrow file written; verify it at its storage location with --test");
  }

  private void test(DatasetName dataset, char[] passphrase, String file) {
    String escrow = new String(read(file), StandardCharsets.UTF_8);
    DatasetName named = source == null ? dataset : new DatasetName(source);
    try (KeyBytes key = Escrow.unwrap(named, escrow, passphrase)) {
      KeyCommands.keys().test(dataset, key);
      if (restore != null) {
        byte[] bytes = key.copy();
        try {
          create(restore, bytes);
        } finally {
          Arrays.fill(bytes, (byte) 0);
        }
      }
    }
    common.output().note("the escrow file unlocks " + dataset);
  }

  private byte[] read(String name) {
    try (Input in = common.open(name)) {
      return in.readNBytes(INPUT_MAX);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void create(Path file, byte[] bytes) {
    try {
      Files.write(Disk.createPrivate(file), bytes);
    } catch (IOException e) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.FILE_NOT_WRITTEN,
                  "cannot create the file; check that it does not already exist")
              .with("file", file.toString())
              .with("why", String.valueOf(e.getMessage())),
          e);
    }
  }
}
