package dev.pinfold.gateway.holders;

import dev.pinfold.pins.hosts.PeerGateways;
import java.io.UncheckedIOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides whether this server may connect to a reported address without the operator's approval.
/// The address must be on the machine from which the agent connects.
///
/// @param automatic false if every address needs approval
/// @param thisMachine whether an IP address belongs to this server's machine
/// @param memberMachine whether an IP address belongs to a member of the cluster
public record AddressRule(
    boolean automatic, Predicate<InetAddress> thisMachine, Predicate<InetAddress> memberMachine) {
  private static final Pattern IP = Pattern.compile("/ip[46]/([0-9a-fA-F.:]+)/.*");
  private static final Pattern TCP = Pattern.compile("/ip[46]/[^/]+/tcp/([1-9][0-9]{0,4})(/http)?");

  /// @param url null if the report names no address that this server could reach
  /// @param obstacle why the address is not accepted; empty if it is
  record Verdict(@Nullable URI url, String obstacle) {
    boolean isAccepted() {
      return obstacle.isEmpty();
    }
  }

  /// Returns whether an IP address belongs to an interface of this machine.
  public static boolean isOwn(InetAddress address) {
    try {
      return NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the verdict on the most usable of the reported addresses.
  ///
  /// @param swarm the daemon's swarm addresses, which name the interfaces of its machine
  Verdict judge(PeerGateways.Report report, List<String> swarm) {
    InetAddress source = literal(report.source());
    return report.listen().stream()
        .flatMap(listen -> Stream.ofNullable(socket(listen)))
        .sorted(Comparator.comparing(listen -> listen.getAddress().isLoopbackAddress()))
        .map(listen -> judge(listen, source, swarm))
        .min(
            Comparator.comparingInt(
                verdict -> verdict.isAccepted() ? 0 : verdict.url() != null ? 1 : 2))
        .orElse(
            new Verdict(
                null,
                "the agent reports no gateway with an IP address and a fixed port; set Addresses.Gateway in Kubo"));
  }

  private Verdict judge(
      InetSocketAddress listen, @Nullable InetAddress source, List<String> swarm) {
    InetAddress host = listen.getAddress();
    if (source == null) {
      boolean routable = !host.isAnyLocalAddress() && !host.isLoopbackAddress();
      return new Verdict(
          routable ? url(host, listen.getPort()) : null,
          "the agent connects through a proxy, so its gateway's URL needs approval");
    }
    // A follower may have relayed the heartbeat, so a loopback source can be on any member's
    // machine. The probe then shows whether the address leads to the right daemon from here.
    boolean onServer = source.isLoopbackAddress();
    if (host.isAnyLocalAddress()) {
      host = onServer ? memberAddress(swarm).orElse(source) : source;
    }
    if (host.isLoopbackAddress() && !onServer && !thisMachine.test(source)) {
      return new Verdict(
          null,
          "the gateway listens only on the loopback address of another machine; add a private address to Addresses.Gateway in Kubo");
    }
    URI url = url(host, listen.getPort());
    if (!host.equals(source)
        && !host.isLoopbackAddress()
        && !(onServer && (thisMachine.test(host) || memberMachine.test(host)))) {
      return new Verdict(
          url, "the agent connects from another address, " + source.getHostAddress());
    }
    return new Verdict(url, automatic ? "" : "gateway.auto-approve is off");
  }

  private Optional<InetAddress> memberAddress(List<String> swarm) {
    return swarm.stream()
        .sorted()
        .flatMap(address -> Stream.ofNullable(ip(address)))
        .filter(address -> !address.isLoopbackAddress() && memberMachine.test(address))
        .findFirst();
  }

  private static @Nullable InetSocketAddress socket(String multiaddr) {
    Matcher tcp = TCP.matcher(multiaddr);
    InetAddress host = ip(multiaddr);
    if (host == null || !tcp.matches()) {
      return null;
    }
    int port = Integer.parseInt(tcp.group(1));
    return port > 0xFFFF ? null : new InetSocketAddress(host, port);
  }

  private static @Nullable InetAddress ip(String multiaddr) {
    Matcher ip = IP.matcher(multiaddr);
    return ip.matches() ? literal(ip.group(1)) : null;
  }

  /// Parses an IP address without a DNS lookup. Returns null for a link-local address, which means
  /// a different host on each network, and for anything invalid.
  private static @Nullable InetAddress literal(String text) {
    try {
      InetAddress address = InetAddress.ofLiteral(text);
      return address.isLinkLocalAddress() ? null : address;
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  private static URI url(InetAddress host, int port) {
    String text = host.getHostAddress();
    return URI.create(
        "http://" + (host instanceof Inet6Address ? "[" + text + "]" : text) + ":" + port);
  }
}
