package dev.pinfold.acceptance.installed;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Folders;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;

/// Debian hosts on one network, with a backup share in `/mnt/backup`. Commands run as root with a
/// strict umask, in a directory that has the packages. Create it only inside a `LoopbackNamespace`.
///
/// A host's name resolves to `10.0.0.N` on the others, and to `127.0.1.1` on itself.
final class DebianSite implements AutoCloseable {
  static final List<String> SERVERS = List.of("one", "two", "three", "four");

  private static final String SETUP =
      """
      mkdir -p /run/systemd/system /mnt/backup /var/log/units /root/work /root/new /root/old
      mount --bind "$SITE/backup" /mnt/backup
      mount --bind "$SITE/logs" /var/log/units
      mount -o remount,noexec /tmp
      ln -s /srv/packages/*.deb /root/new
      ln -s "$RELEASE"/*.deb /root/old
      install "$SITE/systemctl" /usr/bin/systemctl
      rm -rf /var/lib/apt/lists/* /root/.config/pinfold
      echo 'APT::Get::Assume-Yes true; APT::Get::allow-downgrades true; DPkg::Options {"--force-confold";};' >/etc/apt/apt.conf.d/99test
      hostname "$NAME"
      printf '127.0.0.1 localhost\\n127.0.1.1 %s\\n' "$NAME" >/etc/hosts
      grep -vw "$NAME" "$SITE/hosts" >>/etc/hosts
      """;

  /// One machine of the site.
  final class Host {
    private final String name;
    private final Machine machine;

    private Host(String name, List<String> namespaces) throws IOException, InterruptedException {
      this.name = name;
      Path logs =
          Files.createDirectories(
              Folders.target("servers").resolve(label + "-" + name).toAbsolutePath());
      this.machine = Machine.begin(namespaces, Made.PACKAGES, directory, release, logs);
      machine.run(
          "SITE='%s' RELEASE='%s' NAME=%s\n".formatted(directory, release, name)
              + SETUP.replace("$SITE/logs", logs.toString()));
    }

    String name() {
      return name;
    }

    /// Runs a script that must succeed, and returns its output. `$SITE` is a directory that all
    /// hosts share, in place of `scp`.
    String run(String script) throws IOException, InterruptedException {
      System.out.println(LocalTime.now(ZoneOffset.UTC) + " " + name + "# " + script);
      return machine.run(
          "export HOME=/root LC_ALL=C.UTF-8 DEBIAN_FRONTEND=noninteractive; SITE='%s'; umask 077; cd /root/work\n%s"
              .formatted(directory, script));
    }

    /// Repeats a script until it succeeds.
    void await(String script) throws Exception {
      Poll.every(5_000, Await.LIMIT)
          .until(
              name + ": " + script,
              () -> run("if " + script + "; then echo succeeded; fi"),
              output -> output.endsWith("succeeded\n"));
    }

    /// Puts the packages of the last release, or of this build, into the working directory.
    void download(boolean released) throws IOException, InterruptedException {
      run(
          "rm -f ./*.deb; for file in ../%s/*.deb; do name=${file##*/}; cp $file ${name%%%%_*}_VERSION_amd64.deb; done"
              .formatted(released ? "old" : "new"));
    }

    /// Ends all processes without warning, and discards the disk.
    void destroy() {
      machine.close();
    }
  }

  private final String label;
  private final Path directory;
  private final Path release;
  private final List<Host> hosts = new ArrayList<>();

  /// @param label the prefix of the directories with the hosts' logs
  /// @param release the directory with the packages of the last release
  DebianSite(String label, Path directory, Path release) throws IOException, InterruptedException {
    this.label = label;
    this.directory = directory;
    this.release = release;
    Files.copy(Path.of("src/test/sh/systemctl.sh"), directory.resolve("systemctl"));
    Files.write(
        directory.resolve("hosts"),
        SERVERS.stream().map(name -> address(name) + " " + name).toList());
    shell(
        "mkdir -m 755 '%s/backup'; ip link add site type bridge; ip addr add 10.0.0.254/24 dev site; ip link set site up"
            .formatted(directory));
  }

  static String address(String server) {
    return "10.0.0." + (SERVERS.indexOf(server) + 1);
  }

  private static void shell(String script) throws IOException, InterruptedException {
    Made.run(new ProcessBuilder("sh", "-ec", script));
  }

  /// Starts a host that shares the network interfaces of this process.
  Host startLocal(String name) throws IOException, InterruptedException {
    hosts.add(new Host(name, List.of("--uts")));
    return hosts.getLast();
  }

  /// Starts a host with an empty disk, and the address of one of [#SERVERS].
  Host start(String name) throws IOException, InterruptedException {
    Host host = new Host(name, List.of("--uts", "--net"));
    hosts.add(host);
    shell(
        "ip link add %1$s type veth peer eth0 netns %2$d; ip link set %1$s master site up; ip neigh flush dev site"
            .formatted("host" + hosts.size(), host.machine.pid()));
    host.run(
        "ip link set lo up; ip addr add %s/24 dev eth0; ip link set eth0 up"
            .formatted(address(name)));
    return host;
  }

  @Override
  public void close() {
    hosts.forEach(Host::destroy);
  }
}
