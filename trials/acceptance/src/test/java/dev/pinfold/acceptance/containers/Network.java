package dev.pinfold.acceptance.containers;

import dev.pinfold.acceptance.fixtures.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A bridge inside a [LoopbackNamespace], with a network namespace for each host. A hosts file
/// replaces DNS.
final class Network {
  private final Path hostsFile;
  private final Map<String, String> addresses = new TreeMap<>();
  private int last = 1;

  /// A network namespace, which has its IP address as its name.
  record Host(String name, String address, Path hostsFile) {}

  Network(Path directory) throws Exception {
    hostsFile = directory.resolve("hosts");
    shell(
        "mount -t tmpfs tmpfs /run; ip link add switch up type bridge; ip address add 10.99.0.1/24 dev switch");
  }

  /// Adds a host with a new address. The name no longer resolves to an earlier one.
  Host add(String name) throws Exception {
    String address = "10.99.0." + ++last;
    shell(
        """
    ip netns add $1
    ip link add port$2 up master switch type veth peer name eth0 netns $1
    ip -n $1 address add $1/24 dev eth0
    ip -n $1 link set lo up
    ip -n $1 link set eth0 up
    """,
        address,
        last);
    addresses.put(name, address);
    StringBuilder lines = new StringBuilder("127.0.0.1 localhost\n");
    addresses.forEach((host, ip) -> lines.append(ip + " " + host + " " + shortName(host) + "\n"));
    // Containers have mounted this file, and must never find it empty. It only grows.
    Files.writeString(hostsFile, lines, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    return new Host(shortName(name), address, hostsFile);
  }

  private static String shortName(String name) {
    return name.replaceFirst("\\..*", "");
  }

  /// Removes a host, so that nothing responds at its address.
  void remove(Host host) throws Exception {
    shell("ip -n $1 link delete eth0; ip netns delete $1", host.address());
  }

  /// Runs a script that must succeed.
  static void shell(String script, Object... arguments) throws Exception {
    ProcessBuilder shell = new ProcessBuilder("sh", "-ec", script, "sh");
    Stream.of(arguments).map(String::valueOf).forEach(shell.command()::add);
    Programs.run(shell).orFail();
  }
}
