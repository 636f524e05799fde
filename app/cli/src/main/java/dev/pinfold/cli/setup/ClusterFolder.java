package dev.pinfold.cli.setup;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.cli.command.PrivateFile;
import dev.pinfold.node.config.ClientProfile;
import dev.pinfold.node.config.Endpoint;
import dev.pinfold.node.config.MemberAddress;
import dev.pinfold.node.config.NetworkConfig.Role;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.ListenAddress;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The directory that `cluster init` writes. It contains the CAs and the shared secrets, a
/// directory for each member, and one for the agents. Existing files are kept, so a later run adds
/// members to the same cluster.
final class ClusterFolder {

  /// The name of the directory for the storage hosts.
  static final String AGENT = "agent";

  static final String CONFIGURATION = "pinfold.yaml";
  static final String PROFILES = "profiles.yaml";
  static final String JOIN_TOKEN = "join.token";

  private final Path directory;
  private final ClusterPlan plan;
  private final ServerFolder shared;
  private final Instant now = Instant.now();

  /// A member's directory and its validated configuration.
  ///
  /// @param isNew false if the directory existed and was not changed
  record Member(MemberAddress address, Path directory, NodeConfig config, boolean isNew) {

    String url(Function<NodeConfig, Endpoint> listener) {
      Endpoint endpoint = listener.apply(config);
      return InitCommand.url(endpoint, host(endpoint));
    }

    /// Returns the host at which clients reach a listener.
    String host(Endpoint listener) {
      ListenAddress management = config.network().addresses().get(Role.MANAGEMENT);
      return management != null && management.host().equals(listener.listen().host())
          ? management.host()
          : address.address().host();
    }
  }

  ClusterFolder(Path directory, ClusterPlan plan) {
    this.directory = directory;
    this.plan = plan;
    this.shared = new ServerFolder(directory.resolve(CONFIGURATION));
  }

  /// Writes the missing member directories: all of them, or none if a configuration is invalid.
  List<Member> write() throws IOException {
    List<Path> missing =
        plan.members().stream()
            .map(member -> directory.resolve(member.name()))
            .filter(own -> !Files.exists(own.resolve(CONFIGURATION)))
            .toList();
    if (missing.isEmpty()) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.CONFIGURATION_EXISTS,
                  "every member already has a configuration in " + directory)
              .with(
                  NextStep.DETAIL,
                  "edit the members' files, or choose another directory with --to"));
    }
    missing.forEach(PrivateFile::requireAbsent);
    if (missing.size() == plan.members().size()) {
      createSecrets();
    } else {
      requireSecrets();
    }
    Path staging = Files.createTempDirectory(directory, ".init-");
    try {
      List<Member> members = new ArrayList<>();
      for (MemberAddress address : plan.members()) {
        Path own = directory.resolve(address.name());
        boolean isNew = missing.contains(own);
        Path file =
            isNew
                ? writeMember(address, staging.resolve(address.name()))
                : own.resolve(CONFIGURATION);
        members.add(new Member(address, own, NodeConfig.read(file, Map.of(), Map.of()), isNew));
      }
      checkPorts(members);
      for (Path own : missing) {
        Path staged = staging.resolve(own.getFileName());
        new ProfileFile(staged.resolve(PROFILES)).add(profile(members, Path.of("")), "default");
        Files.move(staged, own);
      }
      return members;
    } finally {
      Disk.deleteTree(staging);
    }
  }

  private void createSecrets() throws IOException {
    PrivateFile.folder(directory);
    shared.writeToken();
    shared.writeWebhookKey();
    shared.writeUser();
    shared.openAuthority(now);
    if (!Files.exists(joinToken())) {
      PrivateFile.folder(directory.resolve(AGENT));
      PrivateFile.write(joinToken(), ServerFolder.secret() + "\n");
      copy(shared.authority(), directory.resolve(AGENT));
    }
  }

  /// With new secrets, a new member could not join the existing ones.
  private void requireSecrets() throws IOException {
    for (Path key :
        List.of(
            AuthorityFiles.ofMembers(directory).key(),
            AuthorityFiles.ofListeners(directory).key())) {
      if (!Files.exists(key)) {
        throw new NoSuchFileException(key.toString());
      }
    }
  }

  private Path joinToken() {
    return directory.resolve(AGENT).resolve(JOIN_TOKEN);
  }

  /// Writes a member's files, and returns the configuration file.
  private Path writeMember(MemberAddress member, Path own) throws IOException {
    AuthorityFiles.ofMembers(directory).certify(member, plan.networks(member).values(), own, now);
    for (Path file :
        List.of(
            shared.token(),
            shared.users(),
            shared.credentials(),
            shared.authority(),
            joinToken())) {
      copy(file, own);
    }
    // The directory of a cluster from release 1.0.0 has none.
    if (Files.exists(shared.webhookKey())) {
      copy(shared.webhookKey(), own);
    }
    ServerFolder server = new ServerFolder(own.resolve(CONFIGURATION));
    List<String> certificate =
        server.writeCertificate(shared.openAuthority(now), plan.names(member), now);
    Map<String, String> keys =
        new TreeMap<>(server.keys(certificate, plan.encrypted(), plan.keys(member)));
    keys.putIfAbsent("admin.join-token-file", JOIN_TOKEN);
    for (var setting : NodeConfig.files(null, Map.of(), plan.settings()).entrySet()) {
      List<String> names = new ArrayList<>();
      for (Path file : setting.getValue()) {
        names.add(file.isAbsolute() ? file.toString() : copy(file, own));
      }
      keys.put(setting.getKey(), names.size() == 1 ? names.getFirst() : Json.text(names));
    }
    server.writeConfiguration(keys);
    return server.configuration();
  }

  /// Copies a file into a directory, and returns its name there. The name gets a number if a
  /// different file has it.
  private static String copy(Path file, Path target) throws IOException {
    String name = String.valueOf(file.getFileName());
    for (int i = 2; Files.exists(target.resolve(name)); i++) {
      if (Files.mismatch(file, target.resolve(name)) < 0) {
        return name;
      }
      name = i + "-" + file.getFileName();
    }
    PrivateFile.write(target.resolve(name), "");
    try (OutputStream out = Files.newOutputStream(target.resolve(name))) {
      Files.copy(file, out);
    }
    return name;
  }

  private static void checkPorts(List<Member> members) {
    Map<ListenAddress, String> users = new LinkedHashMap<>();
    for (Member member : members) {
      NodeConfig config = member.config();
      ListenAddress own = member.address().address();
      Stream<ListenAddress> listeners =
          Stream.concat(
                  config.endpoints().stream(),
                  Stream.of(config.mongodb(), config.gateway().endpoint()))
              .filter(listener -> listener.enabled() && listener.listen().port() != 0)
              .map(listener -> new ListenAddress(member.host(listener), listener.listen().port()));
      Stream<ListenAddress> betweenMembers =
          Stream.concat(Stream.of(own), config.network().addresses().values().stream());
      for (ListenAddress address : Stream.concat(betweenMembers, listeners).distinct().toList()) {
        String other = users.put(address, member.address().name());
        if (other != null) {
          throw new ProblemException(
              Problem.of(
                      Problem.Kind.INVALID,
                      ErrorCodes.INVALID_MEMBER,
                      "the members "
                          + other
                          + " and "
                          + member.address().name()
                          + " would both listen on "
                          + address)
                  .with(NextStep.DETAIL, "give them different hosts or ports"));
        }
      }
    }
  }

  /// Returns the profile for all members, with the credentials in the directory `base`.
  static ClientProfile profile(List<Member> members, Path base) {
    ServerFolder files = new ServerFolder(base.resolve(CONFIGURATION));
    return new ClientProfile(
        urls(members, config -> config.cluster().endpoint()),
        urls(members, config -> config.admin().endpoint()),
        files.credentials(),
        files.token(),
        files.authority());
  }

  /// Returns the URLs of one listener of all members, separated by commas.
  static String urls(List<Member> members, Function<NodeConfig, Endpoint> listener) {
    return members.stream().map(member -> member.url(listener)).collect(Collectors.joining(","));
  }
}
