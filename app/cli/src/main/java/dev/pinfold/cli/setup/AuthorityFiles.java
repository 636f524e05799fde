package dev.pinfold.cli.setup;

import dev.pinfold.base.tls.Authority;
import dev.pinfold.cli.command.PrivateFile;
import dev.pinfold.node.config.MemberAddress;
import dev.pinfold.node.config.value.ListenAddress;
import dev.pinfold.replication.link.MutualTls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// The certificate and the key of a CA that a command has created.
public record AuthorityFiles(Path certificate, Path key) {

  /// Returns the files of the CA for mutual TLS between cluster members.
  public static AuthorityFiles ofMembers(Path directory) {
    return new AuthorityFiles(directory.resolve("ca.crt"), directory.resolve("ca.key"));
  }

  /// Returns the files of the CA that clients and agents trust.
  static AuthorityFiles ofListeners(Path directory) {
    return new AuthorityFiles(
        directory.resolve("authority.pem"), directory.resolve("authority.key"));
  }

  /// Returns whether either file exists.
  public boolean exist() {
    return Files.exists(certificate) || Files.exists(key);
  }

  /// Reads the CA, or creates it if neither file exists.
  Authority open(Instant now) {
    if (exist()) {
      return Authority.read(certificate, key);
    }
    Authority created = Authority.make(now);
    PrivateFile.write(key, created.pair().key());
    PrivateFile.write(certificate, created.pair().certificate());
    return created;
  }

  /// Writes a member's mutual TLS files into a directory.
  ///
  /// @param further the member's addresses on other networks
  public void certify(
      MemberAddress member, Collection<ListenAddress> further, Path directory, Instant now) {
    Authority authority = open(now);
    List<String> hosts =
        Stream.concat(Stream.of(member.address()), further.stream())
            .map(ListenAddress::host)
            .distinct()
            .toList();
    Authority.Pair pair = authority.vouchMutually(hosts, now);
    MutualTls files = new MutualTls(directory);
    PrivateFile.folder(directory);
    PrivateFile.write(files.authority(), authority.pair().certificate());
    PrivateFile.write(files.certificate(), pair.certificate());
    PrivateFile.write(files.key(), pair.key());
  }
}
