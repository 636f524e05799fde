package dev.pinfold.cli.cluster;

import dev.pinfold.base.tls.Authority;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.PrivateFile;
import dev.pinfold.node.config.MemberAddress;
import dev.pinfold.replication.link.MutualTls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold cluster certify`.
@Command(
    name = "certify",
    description = "Creates the mutual TLS certificates for cluster members.",
    footer = {
      "",
      "Example:",
      "  pinfold cluster certify --to tls one=10.0.0.1,two=10.0.0.2,three=10.0.0.3",
      "Each member gets a directory for --member-tls. The CA is created once and then reused."
    })
final class CertifyCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();

  @Option(
      names = "--to",
      paramLabel = "DIR",
      required = true,
      description = "Output directory for the certificates and the CA.")
  Path to = Path.of("");

  @Parameters(
      paramLabel = "NAME=HOST",
      arity = "1..*",
      split = ",",
      description = "Members, in the format of --cluster.")
  List<String> members = new ArrayList<>();

  @Override
  public Integer call() {
    List<MemberAddress> all = members.stream().map(MemberAddress::of).toList();
    all.forEach(member -> PrivateFile.requireAbsent(to.resolve(member.name())));
    PrivateFile.folder(to);
    Authority authority = authority();
    for (MemberAddress member : all) {
      MutualTls files = new MutualTls(to.resolve(member.name()));
      Authority.Pair pair =
          authority.vouchMutually(List.of(member.address().host()), Instant.now());
      PrivateFile.folder(files.directory());
      PrivateFile.write(files.authority(), authority.pair().certificate());
      PrivateFile.write(files.certificate(), pair.certificate());
      PrivateFile.write(files.key(), pair.key());
      String directory = files.directory().toString();
      common
          .output()
          .thing(
              Json.object("member", member.name(), "directory", directory),
              directory,
              "copy " + directory + " to " + member.address().host() + ", for --member-tls");
    }
    return ExitCode.DONE.number();
  }

  private Authority authority() {
    Path certificate = to.resolve("ca.crt");
    Path key = to.resolve("ca.key");
    if (Files.exists(certificate) || Files.exists(key)) {
      return Authority.read(certificate, key);
    }
    Authority made = Authority.make(Instant.now());
    PrivateFile.write(key, made.pair().key());
    PrivateFile.write(certificate, made.pair().certificate());
    common.output().note("keep " + key + " secret: it can issue certificates for new members");
    return made;
  }
}
