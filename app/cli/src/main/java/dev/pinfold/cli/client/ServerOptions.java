package dev.pinfold.cli.client;

import dev.pinfold.base.ClosestName;
import dev.pinfold.base.DurationText;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.tls.PemContext;
import dev.pinfold.cli.command.Address;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.cli.command.PlaintextOption;
import dev.pinfold.cli.command.RootCommand;
import dev.pinfold.cli.command.TokenFile;
import dev.pinfold.node.config.AdminConfig;
import dev.pinfold.node.config.ClientProfile;
import dev.pinfold.node.config.Endpoint;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Mixin with the server address and credentials.
///
/// In order of precedence, the sources are an explicit option, the profile named by `--profile`,
/// the environment, and the `default` profile.
public final class ServerOptions {

  private static final int PLACE = CommonOptions.LAST - 1;
  private static final String DEFAULT_PROFILE = "default";

  @Option(
      names = "--host",
      paramLabel = "ADDRESS",
      order = PLACE,
      defaultValue = "${env:PINFOLD_HOST:-http://127.0.0.1:9094}",
      description = "The IPFS Cluster API address (default: http://127.0.0.1:9094).")
  String host = "";

  @Option(
      names = {"--admin", "--server"},
      paramLabel = "ADDRESS",
      order = PLACE,
      defaultValue = "${env:PINFOLD_ADMIN:-http://127.0.0.1:9096}",
      description =
          "The admin API address, or several separated by commas (default:"
              + " http://127.0.0.1:9096).")
  String admin = "";

  @Option(
      names = "--profile",
      paramLabel = "NAME",
      order = PLACE,
      description = "The profile in ~/.config/pinfold/profiles.yaml (default: \"default\").")
  @Nullable String profile;

  @Option(
      names = "--basic-auth",
      paramLabel = "USER:PASSWORD",
      order = PLACE,
      defaultValue = "${env:CLUSTER_CREDENTIALS}",
      description = "Credentials for the IPFS Cluster API. Prefer --credentials-file.")
  @Nullable String basicAuth;

  @Option(
      names = "--credentials-file",
      paramLabel = "FILE",
      order = PLACE,
      description = "A file that contains USER:PASSWORD for the IPFS Cluster API.")
  @Nullable Path credentialsFile;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      order = PLACE,
      defaultValue = "${env:PINFOLD_TOKEN_FILE}",
      description = "A file that contains a token for the admin API.")
  @Nullable Path tokenFile;

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      order = PLACE,
      description = "The CA certificates to trust, in PEM format (default: Java's trust store).")
  @Nullable Path ca;

  @Option(names = PlaintextOption.NAME, order = PLACE, description = PlaintextOption.DESCRIPTION)
  boolean plaintext;

  @Option(
      names = "--max-staleness",
      paramLabel = "TIME",
      order = PLACE,
      description = "Allow follower reads that are up to this stale, such as 5s.")
  @Nullable String staleness;

  // ---- further options of ipfs-cluster-ctl

  @Option(names = "--https", hidden = true)
  boolean https;

  /// The same as `--plaintext`.
  @Option(names = "--force-http", hidden = true)
  boolean forceHttp;

  @Option(names = "--silence", hidden = true, paramLabel = "SECONDS")
  int silenceSeconds;

  @Option(names = "--no-check-certificate", hidden = true)
  boolean trustsAnybody;

  @Option(names = "--secret", hidden = true)
  @Nullable String secret;

  @Spec(Spec.Target.MIXEE)
  CommandSpec command = CommandSpec.create();

  private final WaitTimeout waitTimeout = new WaitTimeout();

  /// The server selected for an API.
  ///
  /// @param profile the profile that supplied the address and its credentials, or null if an option
  ///   or environment variable did
  /// @param name the name of the profile
  private record Choice(String address, @Nullable ClientProfile profile, String name) {}

  /// Returns a client for the cluster API.
  public ApiClient cluster() {
    requireOwnOptions(Api.CLUSTER, Api.ADMIN);
    Choice choice = choose(Api.CLUSTER);
    String user = isGiven("--basic-auth") ? basicAuth : null;
    if (user == null && !isGiven("--credentials-file") && profile == null) {
      user = variable("CLUSTER_CREDENTIALS");
    }
    if (user == null) {
      user =
          TokenFile.line(
              file(
                  "--credentials-file",
                  "PINFOLD_CREDENTIALS_FILE",
                  credentialsFile,
                  choice,
                  ClientProfile::credentialsFile));
    }
    return client(Api.CLUSTER, choice, user == null ? null : basic(user));
  }

  /// Returns a client for the admin API.
  public ApiClient admin() {
    requireOwnOptions(Api.ADMIN, Api.CLUSTER);
    Choice choice = choose(Api.ADMIN);
    String token = TokenFile.read(tokenFile(choice));
    return client(Api.ADMIN, choice, token == null ? null : "Bearer " + token);
  }

  private @Nullable Path tokenFile(Choice choice) {
    return file("--token-file", "PINFOLD_TOKEN_FILE", tokenFile, choice, ClientProfile::tokenFile);
  }

  /// Returns a client for the server that a configuration describes, unless `--admin` or
  /// `--profile` selects another.
  public ApiClient admin(AdminConfig configured) {
    if (isGiven(Api.ADMIN.option()) || profile != null) {
      return admin();
    }
    Endpoint endpoint = configured.endpoint();
    String token = isGiven("--token-file") ? TokenFile.read(tokenFile) : null;
    if (token == null && configured.token() != null) {
      token = configured.token().text();
    }
    SSLContext tls = tls(new Choice("", null, ""));
    if (tls == null && endpoint.tls() != null) {
      tls = PemContext.of(null, null, endpoint.tls().certificateFile());
    }
    return new ApiClient(
        new Access(
            Api.ADMIN,
            Address.typed(endpoint.localUrl(), Api.ADMIN.port()).uri(),
            token == null ? null : "Bearer " + token,
            tls,
            this::readTimeout,
            "",
            null));
  }

  /// Returns the timer that limits the requests of all clients of this command.
  public WaitTimeout waitTimeout() {
    return waitTimeout;
  }

  private Duration readTimeout() {
    return waitTimeout.readTimeout(Duration.ofSeconds(silenceSeconds));
  }

  /// Rejects a server that would receive credentials without TLS, unless the user allows that.
  public void checkEncryption(URI server) {
    PlaintextOption.check(server, plaintext || forceHttp, environment());
  }

  /// Returns the admin API address as the user wrote it.
  public String adminAddress() {
    return choose(Api.ADMIN).address();
  }

  /// Whether a command that can use either API should try the admin API. It should if that API's
  /// address or token comes from a source of higher precedence than any setting of the other API.
  public boolean prefersAdmin() {
    return !isGiven(Api.CLUSTER.option())
        && precedence(Api.ADMIN) > precedence(Api.CLUSTER)
        && conflict(Api.ADMIN, Api.CLUSTER) == null
        && (tokenFile(choose(Api.ADMIN)) != null || conflict(Api.CLUSTER, Api.ADMIN) != null);
  }

  /// Ranks the source of an API's address or credentials: 3 for an option, 2 for the environment, 1
  /// for a profile and 0 for none.
  private int precedence(Api api) {
    if (isGiven(api.option()) || api.credentialOptions().stream().anyMatch(this::isGiven)) {
      return 3;
    }
    if (profile == null && (variable(api.variable()) != null || hasCredentialVariable(api))) {
      return 2;
    }
    ClientProfile known = fromProfile(api).profile();
    return known != null
            && (api == Api.ADMIN
                ? known.admin() != null || known.tokenFile() != null
                : known.host() != null || known.credentialsFile() != null)
        ? 1
        : 0;
  }

  private boolean hasCredentialVariable(Api api) {
    return api.credentialVariables().stream().anyMatch(name -> variable(name) != null);
  }

  /// Rejects an address or credential that applies only to the other API. The command would
  /// otherwise act on the default server, or as another owner.
  private void requireOwnOptions(Api used, Api other) {
    String conflict = conflict(used, other);
    if (conflict != null) {
      throw new ParameterException(command.commandLine(), conflict);
    }
  }

  /// Describes the setting of the other API that the command would ignore, or returns null.
  private @Nullable String conflict(Api used, Api other) {
    if (isGiven(used.option())) {
      return null;
    }
    boolean selected = profile == null && variable(used.variable()) != null;
    if ((isGiven(other.option()) || !selected)
        && !choose(other).address().equals(fromProfile(other).address())) {
      String source = isGiven(other.option()) ? other.option() : other.variable();
      return unused(used, source, used.option());
    }
    Choice named = fromProfile(used);
    if (!selected
        && named.profile() != null
        && address(named.profile(), used) == null
        && !fromProfile(other).address().equals(defaultAddress(other))) {
      return unused(used, "the profile " + named.name(), used.option());
    }
    if (!selected
        && used.credentialOptions().stream().noneMatch(this::isGiven)
        && !hasCredentialVariable(used)) {
      for (String option : other.credentialOptions()) {
        if (isGiven(option)) {
          return unused(used, option, used.credentialOptions().getFirst());
        }
      }
    }
    return null;
  }

  private static String unused(Api used, String given, String needed) {
    return "this command uses %s, to which %s does not apply; pass %s"
        .formatted(used.words(), given, needed);
  }

  private Choice choose(Api api) {
    if (isGiven(api.option())) {
      return new Choice(api == Api.ADMIN ? admin : host, null, "");
    }
    String variable = profile == null ? variable(api.variable()) : null;
    return variable == null ? fromProfile(api) : new Choice(variable, null, "");
  }

  private Choice fromProfile(Api api) {
    String name = profile == null ? variable("PINFOLD_PROFILE") : profile;
    Path file = ClientProfile.file(environment());
    Map<String, ClientProfile> all = ClientProfile.read(file);
    ClientProfile known = all.get(name == null ? DEFAULT_PROFILE : name);
    if (known == null && name != null) {
      String meant = ClosestName.of(name, all.keySet());
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.NOT_FOUND,
                  ErrorCodes.PROFILE_NOT_FOUND,
                  "profile not found: " + name)
              .with("file", file.toString())
              .with(
                  NextStep.DETAIL,
                  meant != null
                      ? "did you mean " + meant + "?"
                      : all.isEmpty()
                          ? "add the profile to that file, or set the server address with "
                              + api.option()
                          : "available profiles: " + String.join(", ", all.keySet())));
    }
    String address = known == null ? null : address(known, api);
    return new Choice(
        address == null ? defaultAddress(api) : address,
        known,
        known == null ? "" : name == null ? DEFAULT_PROFILE : name);
  }

  private static @Nullable String address(ClientProfile profile, Api api) {
    return api == Api.ADMIN ? profile.admin() : profile.host();
  }

  private static String defaultAddress(Api api) {
    return "http://127.0.0.1:" + api.port();
  }

  /// Selects a file for the chosen server. A profile's file is never used for another server.
  private @Nullable Path file(
      String option,
      String variable,
      @Nullable Path given,
      Choice choice,
      Function<ClientProfile, @Nullable Path> ofProfile) {
    if (isGiven(option)) {
      return given;
    }
    String named = profile == null ? variable(variable) : null;
    if (named != null) {
      return Path.of(named);
    }
    return choice.profile() == null ? null : ofProfile.apply(choice.profile());
  }

  private boolean isGiven(String option) {
    return command.commandLine().getParseResult().hasMatchedOption(option);
  }

  private @Nullable String variable(String name) {
    String value = environment().getOrDefault(name, "");
    return value.isEmpty() ? null : value;
  }

  private Map<String, String> environment() {
    return ((RootCommand) command.root().userObject()).environment();
  }

  /// @param authorization the header value, or null to use the credentials in the URL, if any
  private ApiClient client(Api api, Choice choice, @Nullable String authorization) {
    if (secret != null && !secret.isEmpty()) {
      throw new ParameterException(
          command.commandLine(), "--secret is not supported: Pinfold has no libp2p endpoint");
    }
    SSLContext tls = tls(choice);
    if (staleness != null && DurationText.parse(staleness) == null) {
      throw new ParameterException(
          command.commandLine(), "--max-staleness must be a duration such as 5s or 2m");
    }
    List<Access> all = new ArrayList<>();
    for (String one : choice.address().split(",", -1)) {
      Address address = Address.typed(one, api.port());
      String named = address.credentials();
      URI uri = (https ? address.withTls() : address).uri();
      if (authorization != null || named != null) {
        checkEncryption(uri);
      }
      all.add(
          new Access(
              api,
              uri,
              authorization == null && named != null ? basic(named) : authorization,
              tls,
              this::readTimeout,
              choice.name(),
              staleness));
    }
    return new ApiClient(all);
  }

  private @Nullable SSLContext tls(Choice choice) {
    if (trustsAnybody) {
      command.commandLine().getErr().println("warning: the server's certificate is not verified");
      return InsecureTrustManager.trusted();
    }
    Path authorities = file("--ca", "PINFOLD_CA", ca, choice, ClientProfile::ca);
    return authorities == null ? null : PemContext.of(null, null, authorities);
  }

  private static String basic(String credentials) {
    return "Basic "
        + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
  }
}
