package dev.pinfold.node.doctor;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.PrivateFiles;
import dev.pinfold.node.config.value.ConfigMistake;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks a configuration and the machine that it will run on, within a few seconds. Never run this
/// inside a server, see [DataCheck].
public final class Doctor {

  private static final int TIMEOUT_MILLIS = 10_000;

  private final HttpProbe probe = new HttpProbe(TIMEOUT_MILLIS);
  private final Clock clock;
  private final List<? extends PartCheck> parts;

  private final @Nullable String user;

  public Doctor(Clock clock, List<? extends PartCheck> parts) {
    this(clock, parts, null);
  }

  /// Creates a doctor for a server that runs as `user`, or as the owner of its data if that is
  /// null.
  public Doctor(Clock clock, List<? extends PartCheck> parts, @Nullable String user) {
    this.user = user;
    this.parts = parts;
    this.clock = clock;
  }

  /// Runs all checks. If the configuration is invalid, reports only its errors.
  ///
  /// @param file the configuration file; null to use the defaults
  /// @param overrides as for [NodeConfig#read(Path, Map)]
  public List<Finding> examine(@Nullable Path file, Map<String, String> overrides) {
    return examine(file, System.getenv(), overrides);
  }

  List<Finding> examine(
      @Nullable Path file, Map<String, String> environment, Map<String, String> overrides) {
    NodeConfig config;
    try {
      config = NodeConfig.read(file, environment, overrides);
    } catch (ProblemException e) {
      return mistakes(e.problem());
    }
    List<Finding> findings = new ArrayList<>();
    findings.add(Finding.ok("configuration", sources(file, environment, overrides)));
    List<Path> files = new ArrayList<>(Stream.ofNullable(file).toList());
    NodeConfig.files(file, environment, overrides).values().forEach(files::addAll);
    findings.addAll(ServiceUserCheck.examine(user, file, config, files));
    findings.addAll(examine(config));
    return findings;
  }

  private static String sources(
      @Nullable Path file, Map<String, String> environment, Map<String, String> overrides) {
    List<String> beside = new ArrayList<>(NodeConfig.variables(environment));
    beside.addAll(overrides.keySet());
    String others = String.join(", ", beside);
    if (file == null) {
      return "no configuration file; using defaults"
          + (others.isEmpty() ? "" : ", overridden by " + others);
    }
    return file + " is valid" + (others.isEmpty() ? "" : ", overridden by " + others);
  }

  private static List<Finding> mistakes(Problem problem) {
    List<Finding> findings = new ArrayList<>();
    for (ConfigMistake mistake : NodeConfig.mistakes(problem)) {
      findings.add(
          Finding.failed(
              "configuration",
              (mistake.path().isEmpty() ? "" : mistake.path() + ": ")
                  + mistake.wrong()
                  + (mistake.origin().isEmpty() ? "" : " (" + mistake.origin() + ")"),
              mistake.allowed().isEmpty()
                  ? "correct the configuration"
                  : "allowed: " + mistake.allowed()));
    }
    if (findings.isEmpty()) {
      findings.add(
          Finding.failed(
              "configuration",
              String.valueOf(problem.details().getOrDefault("reason", problem.message())),
              "specify a readable configuration file"));
    }
    return findings;
  }

  /// Checks everything that a valid configuration depends on.
  public List<Finding> examine(NodeConfig config) {
    List<Finding> findings = new ArrayList<>(ProcessCheck.examine(config));
    ListenerCheck.Result listeners = new ListenerCheck(probe).examine(config);
    ClockCheck.OtherClock server =
        new ClockCheck.OtherClock("the running server", listeners.date(), clock.instant());
    findings.addAll(listeners.findings());
    findings.addAll(
        switch (config.store()) {
          case EMBEDDED, REPLICATED ->
              DataCheck.examine(
                  config.data(), config.databaseDirectory(), !listeners.served().isEmpty());
          case CQL -> CqlCheck.examine(config.cql(), clock);
        });
    if (config.caches().redis() != null) {
      findings.add(RedisCheck.examine(config.caches().redis().get()));
    }
    for (PrivateFiles.Open open : PrivateFiles.openToAll(config)) {
      findings.add(
          Finding.warning(
              "file permissions", open.file() + " is accessible to other users", open.advice()));
    }
    RunningServer running =
        new RunningServer(
            probe,
            config.admin(),
            listeners.served().contains(config.admin().endpoint()),
            findings);
    if (!config.admin().isOpen()) {
      findings.addAll(AgentTokenCheck.examine(running, clock.instant()));
    }
    findings.addAll(CertificateCheck.examine(config, running, clock.instant()));
    findings.addAll(AlertCheck.examine(running));
    findings.addAll(TaskCheck.examine(running));
    findings.addAll(FormatCheck.examine(running));
    parts.forEach(part -> findings.addAll(part.examine(config, running, clock.instant())));
    IpfsCheck.Result ipfs =
        new IpfsCheck(Duration.ofMillis(probe.timeoutMillis())).examine(config.ipfs());
    ClockCheck.OtherClock daemon =
        new ClockCheck.OtherClock("the IPFS daemon", ipfs.date(), clock.instant());
    URI api = config.ipfs().addApi();
    List<Finding> given = api == null ? IpfsCheck.examineRunning(running) : List.of();
    findings.addAll(given.isEmpty() ? List.of(ipfs.finding()) : given);
    if (api != null && ipfs.finding().status() == Finding.Status.OK) {
      findings.addAll(
          KuboCheck.examine(api, config.ipfs().authorizationHeader()).stream()
              .map(Doctor::atMostWarning)
              .toList());
    }
    findings.addAll(
        new ClockCheck(clock, System::nanoTime, Thread::sleep).examine(List.of(server, daemon)));
    return List.copyOf(findings);
  }

  /// A server runs without its IPFS daemon.
  private static Finding atMostWarning(Finding finding) {
    return finding.status() == Finding.Status.FAILED
        ? Finding.warning(finding.subject(), finding.found(), finding.advice())
        : finding;
  }
}
