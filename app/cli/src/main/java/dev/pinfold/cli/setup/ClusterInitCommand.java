package dev.pinfold.cli.setup;

import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.ProgramName;
import dev.pinfold.cli.setup.ClusterFolder.Member;
import dev.pinfold.node.config.ClientProfile;
import dev.pinfold.node.config.MemberAddress;
import dev.pinfold.node.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold cluster init`.
@Command(
    name = "init",
    description = {
      "Creates the configuration, secrets and certificates of a cluster.",
      "Each member gets a complete directory, with TLS and authentication enabled."
    },
    footer = {
      "",
      "Examples:",
      "  pinfold cluster init --to site a=10.0.0.1,b=10.0.0.2,c=10.0.0.3",
      "  pinfold cluster init --to site $MEMBERS --gateway --backup /mnt/backup",
      "To add a member, repeat the command with a longer list. Existing directories and secrets are kept."
    })
public final class ClusterInitCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin NetworkOptions networks = new NetworkOptions();

  @Option(
      names = "--to",
      paramLabel = "DIR",
      required = true,
      description = "The output directory.")
  Path to = Path.of("");

  @Parameters(
      paramLabel = "NAME=HOST:PORT",
      arity = "1..*",
      split = ",",
      description = "The members. The default port is 9098.")
  List<String> members = new ArrayList<>();

  @Option(
      names = "--name",
      paramLabel = "HOST",
      description =
          "Another name for the listeners' certificates, such as a load balancer's. May be repeated.")
  List<String> names = new ArrayList<>();

  @Option(
      names = "--backup",
      paramLabel = "LOCATION",
      description =
          "Back up pins, documents and content to s3://BUCKET/PREFIX, or to a share that all members"
              + " mount. Create the directory pinfold in that share.")
  @Nullable String backup;

  @Option(names = "--gateway", description = "Serve the pinned content on port 8443.")
  boolean gateway;

  @Option(names = "--documents", description = "Serve the MongoDB protocol on port 27017.")
  boolean documents;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description =
          "Set a configuration key on all members. A file with a relative path is copied into"
              + " their directories. May be repeated.")
  Map<String, String> others = new LinkedHashMap<>();

  /// The directory inside the share that the operator must create, or null.
  private @Nullable Path backupParent;

  @Override
  public Integer call() throws IOException {
    InitCommand.checkNames(names, common);
    List<MemberAddress> all = addresses();
    ClusterPlan plan =
        new ClusterPlan(all, networks.addresses(all, common), names, gateway, settings());
    List<Member> written = new ClusterFolder(to, plan).write();
    Path absolute = to.toAbsolutePath().normalize();
    Path profiles = ClientProfile.file(common.environment());
    ClientProfile profile = ClusterFolder.profile(written, absolute);
    String name = new ProfileFile(profiles).add(profile, String.valueOf(absolute.getFileName()));
    if (common.output().isJson()) {
      common
          .output()
          .json(
              Json.object(
                  "members",
                  written.stream().map(ClusterInitCommand::json).toList(),
                  "agent",
                  to.resolve(ClusterFolder.AGENT),
                  "profiles",
                  profiles,
                  "profile",
                  name));
    } else {
      printNextSteps(written, name);
    }
    return ExitCode.DONE.number();
  }

  private List<MemberAddress> addresses() {
    List<MemberAddress> addresses = members.stream().map(MemberAddress::of).toList();
    Set<String> seen = new HashSet<>();
    for (MemberAddress member : addresses) {
      if (member.name().equals(ClusterFolder.AGENT)) {
        throw common.usage("the member name \"agent\" is reserved for the agents' directory");
      }
      if (!seen.add(member.name())) {
        throw common.usage("duplicate member name: " + member.name());
      }
    }
    return addresses;
  }

  private Map<String, String> settings() {
    Map<String, String> settings = new LinkedHashMap<>();
    if (backup != null) {
      if (backup.isBlank()) {
        throw common.usage("--backup must not be empty");
      }
      String prefix = backup.endsWith("/") ? backup : backup + "/";
      if (!backup.contains(":") && !isUsedByAMember(Path.of(prefix + "pins"))) {
        // A server never creates the parent, so it cannot start a backup under an empty mount
        // point.
        backupParent = Path.of(backup, "pinfold").toAbsolutePath().normalize();
        prefix = backupParent + "/";
      }
      settings.put("backup.to", prefix + "pins");
      settings.put("backup.content.to", prefix + "content");
    }
    if (documents) {
      settings.put("mongodb.enabled", "true");
    }
    settings.putAll(others);
    // In a member's file, a relative destination would be a different directory for each member.
    for (String key : List.of("backup.to", "backup.content.to")) {
      settings.computeIfPresent(
          key,
          (_, value) ->
              value.matches("|null|.*:.*")
                  ? value
                  : Path.of(value).toAbsolutePath().normalize().toString());
    }
    return settings;
  }

  /// A new member needs the destination of the existing ones, which may be the share itself.
  private boolean isUsedByAMember(Path destination) {
    return addresses().stream()
        .map(member -> to.resolve(member.name()).resolve(ClusterFolder.CONFIGURATION))
        .filter(Files::exists)
        .map(file -> NodeConfig.read(file, Map.of(), Map.of()).backup())
        .anyMatch(
            existing ->
                existing != null
                    && existing.to().equals(destination.toAbsolutePath().normalize().toString()));
  }

  private static Object json(Member member) {
    return Json.object(
        "name",
        member.address().name(),
        "directory",
        member.directory(),
        "new",
        member.isNew(),
        "cluster",
        member.url(config -> config.cluster().endpoint()),
        "pinning",
        member.url(config -> config.pinning().endpoint()),
        "admin",
        member.url(config -> config.admin().endpoint()));
  }

  private void printNextSteps(List<Member> written, String profile) {
    Output output = common.output();
    String command = "  " + ProgramName.get();
    List<Member> added = written.stream().filter(Member::isNew).toList();
    NodeConfig config = added.getFirst().config();
    output.line(
        "Wrote "
            + to
            + ". Keep a private copy away from the members: you need it to add a member,");
    output.line("to renew the certificates and to restore the cluster.");
    InitCommand.remarks(config).forEach(output::line);
    NodeConfig.files(null, Map.of(), others).values().stream()
        .flatMap(List::stream)
        .filter(Path::isAbsolute)
        .distinct()
        .forEach(file -> output.line(file + " was not copied, and must exist on every member."));
    output.line("");
    if (added.size() < written.size()) {
      output.line(
          "The existing members' directories are unchanged. Add each new member to the cluster:");
      added.forEach(member -> output.line(command + " cluster add " + member.address()));
    }
    if (backupParent != null && !Files.isDirectory(backupParent)) {
      output.line("Create the backup's directory once, on a member that has mounted the share:");
      output.line("  mkdir " + backupParent);
    }
    for (Member member : added) {
      output.line(
          "Copy "
              + member.directory()
              + " to "
              + member.address().address().host()
              + ", and run there:");
      output.line(
          command
              + " serve --config "
              + member.address().name()
              + "/"
              + ClusterFolder.CONFIGURATION);
    }
    output.line(
        "Copy " + to.resolve(ClusterFolder.AGENT) + " to each storage host, and run there:");
    output.line(
        command
            + " agent --server "
            + ClusterFolder.urls(written, own -> own.admin().endpoint())
            + " --join-token-file agent/join.token "
            + (config.admin().endpoint().tls() == null
                ? "--plaintext"
                : "--ca agent/authority.pem"));
    if (config.gateway().endpoint().enabled()) {
      output.line("For the gateway, run this on each storage host before you start its daemon:");
      output.line("  ipfs config Addresses.Gateway /ip4/PRIVATE_ADDRESS/tcp/8080");
    }
    output.line("Then check the cluster from this machine:");
    if (!profile.equals("default")) {
      output.line("  export PINFOLD_PROFILE=" + profile);
    }
    output.line(command + " cluster status");
  }
}
