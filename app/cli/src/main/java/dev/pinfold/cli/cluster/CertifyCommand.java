package dev.pinfold.cli.cluster;

import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.PrivateFile;
import dev.pinfold.cli.setup.AuthorityFiles;
import dev.pinfold.cli.setup.NetworkOptions;
import dev.pinfold.node.config.MemberAddress;
import dev.pinfold.node.config.NetworkConfig.Role;
import dev.pinfold.node.config.value.ListenAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
  @Mixin NetworkOptions networks = new NetworkOptions();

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
    Map<String, Map<Role, ListenAddress>> further = networks.addresses(all, common);
    all.forEach(member -> PrivateFile.requireAbsent(to.resolve(member.name())));
    PrivateFile.folder(to);
    AuthorityFiles authority = AuthorityFiles.ofMembers(to);
    if (!authority.exist()) {
      common
          .output()
          .note("keep " + authority.key() + " secret: it can issue certificates for new members");
    }
    for (MemberAddress member : all) {
      authority.certify(
          member,
          further.getOrDefault(member.name(), Map.of()).values(),
          to.resolve(member.name()),
          Instant.now());
      String directory = to.resolve(member.name()).toString();
      common
          .output()
          .thing(
              Json.object("member", member.name(), "directory", directory),
              directory,
              "copy " + directory + " to " + member.address().host() + ", for --member-tls");
    }
    return ExitCode.DONE.number();
  }
}
