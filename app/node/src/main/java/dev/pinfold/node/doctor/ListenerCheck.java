package dev.pinfold.node.doctor;

import dev.pinfold.node.config.Endpoint;
import dev.pinfold.node.config.NodeConfig;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks that each listen address is free or already served by Pinfold.
final class ListenerCheck {

  private final HttpProbe probe;

  ListenerCheck(HttpProbe probe) {
    this.probe = probe;
  }

  /// The result of the check.
  ///
  /// @param served the listeners at which a Pinfold server responded
  /// @param date that server's time; null if it was not reported
  record Result(List<Finding> findings, List<Endpoint> served, @Nullable Instant date) {}

  private static String subject(Endpoint listener) {
    return "listener " + listener.api();
  }

  Result examine(NodeConfig config) {
    List<Finding> findings = new ArrayList<>();
    List<Endpoint> served = new ArrayList<>();
    Instant date = null;
    for (Endpoint listener : config.endpoints()) {
      Finding cannot = bind(listener);
      if (cannot == null) {
        findings.add(Finding.ok(subject(listener), listener.listen() + " is free"));
      } else if (cannot.status() == Finding.Status.FAILED) {
        findings.add(cannot);
      } else {
        HttpProbe.Answer answer = live(listener);
        boolean live = answer != null && answer.isGood();
        if (live) {
          served.add(listener);
        }
        date = live && answer != null && answer.date() != null ? answer.date() : date;
        findings.add(inUse(listener, live));
      }
    }
    for (Endpoint listener : config.listeners()) {
      if (listener.tls() == null && listener.isReachable()) {
        findings.add(
            Finding.warning(
                subject(listener),
                "%s.plaintext lets other machines reach %s without TLS"
                    .formatted(listener.api(), listener.listen()),
                "allow connections only from a proxy that terminates TLS, or set "
                    + listener.api()
                    + ".tls"));
      }
    }
    for (String message : LoopbackNames.of(config)) {
      findings.add(Finding.warning("listeners", message, LoopbackNames.ADVICE));
    }
    if (config.endpoints().isEmpty()) {
      findings.add(
          Finding.warning("listeners", "no API is enabled", "enable cluster, pinning or admin"));
    }
    return new Result(findings, served, date);
  }

  /// Tries to bind the address. Returns null on success, a warning if it is in use, and otherwise a
  /// failure.
  private static @Nullable Finding bind(Endpoint listener) {
    InetSocketAddress address = listener.listen().bound().socketAddress();
    if (address.isUnresolved()) {
      return Finding.failed(
          subject(listener),
          "cannot resolve the host name " + listener.listen().host(),
          "correct " + listener.api() + ".listen, or use an address such as 127.0.0.1");
    }
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(address);
      return null;
    } catch (BindException e) {
      String message = String.valueOf(e.getMessage());
      if (message.contains("in use")) {
        return Finding.warning(subject(listener), "in use", "");
      }
      return message.contains("denied")
          ? Finding.failed(
              subject(listener),
              "permission denied to listen on " + listener.listen(),
              "use port 1024 or higher")
          : Finding.failed(
              subject(listener),
              listener.listen() + " is not an address of this machine",
              "correct " + listener.api() + ".listen");
    } catch (IOException e) {
      return Finding.failed(
          subject(listener),
          "cannot listen on " + listener.listen() + ": " + e.getMessage(),
          "correct " + listener.api() + ".listen");
    }
  }

  private HttpProbe.@Nullable Answer live(Endpoint listener) {
    try {
      return probe.ask(listener, "/health/live", null, 0);
    } catch (IOException _) {
      return null;
    }
  }

  private static Finding inUse(Endpoint listener, boolean live) {
    return live
        ? Finding.ok(subject(listener), "Pinfold is listening on " + listener.listen())
        : Finding.failed(
            subject(listener),
            "another program is listening on "
                + listener.listen()
                + ", or Pinfold does not respond there",
            "find the program with `ss -ltnp`; stop it, or change " + listener.api() + ".listen");
  }
}
