package dev.pinfold.cli.setup;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.tls.Authority;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.cli.command.PrivateFile;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `pinfold cluster renew`.
@Command(
    name = "renew",
    description = {
      "Renews a cluster's certificates, including those of its CAs.",
      "The keys stay the same, so you can copy the files to the running members in any order."
    },
    footer = {"", "Example:", "  pinfold cluster renew site"})
public final class RenewCommand implements Callable<Integer> {

  /// The names of the certificate files that our commands write.
  private static final Pattern GENERATED =
      Pattern.compile("(ca|tls)\\.crt|(authority|server|trusted)(-\\d+)?\\.pem");

  @Mixin CommonOptions common = new CommonOptions();

  @Parameters(
      paramLabel = "DIR",
      description =
          "The directory that \"cluster init\", \"cluster certify\" or \"init\" has written.")
  Path directory = Path.of("");

  @Override
  public Integer call() throws IOException {
    Instant now = Instant.now();
    List<Authority> authorities =
        Stream.of(AuthorityFiles.ofMembers(directory), AuthorityFiles.ofListeners(directory))
            .filter(files -> Files.exists(files.key()))
            .map(files -> files.open(now))
            .toList();
    // An unreadable file fails the command before any file has changed.
    Map<Path, String> renewed = new LinkedHashMap<>();
    List<Path> files = certificateFiles();
    for (Path file : files) {
      authorities.stream()
          .flatMap(authority -> Stream.ofNullable(authority.renew(file, now)))
          .findFirst()
          .ifPresent(text -> renewed.put(file, text));
    }
    if (renewed.isEmpty()) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.NOT_FOUND,
                  ErrorCodes.FILE_NOT_FOUND,
                  directory + " contains no key of a CA that Pinfold has created")
              .with(
                  NextStep.DETAIL,
                  "name the directory with ca.key or authority.key, not a member's directory"));
    }
    for (Path file : files) {
      String text = renewed.get(file);
      if (text == null) {
        common.output().note("not renewed, because its CA's key is not here: " + file);
      } else {
        PrivateFile.replace(file, text);
        common.output().thing(Json.object("file", file), file.toString(), "renewed " + file);
      }
    }
    common.output().note("copy these files to the machines that use them; no restart is needed");
    return ExitCode.DONE.number();
  }

  private List<Path> certificateFiles() throws IOException {
    try (Stream<Path> files = Files.walk(directory, 2, FileVisitOption.FOLLOW_LINKS)) {
      return files
          .filter(file -> GENERATED.matcher(String.valueOf(file.getFileName())).matches())
          .sorted()
          .toList();
    }
  }
}
