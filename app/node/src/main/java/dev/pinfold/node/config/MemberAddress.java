package dev.pinfold.node.config;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.node.config.value.ListenAddress;
import dev.pinfold.node.config.value.Setting;
import dev.pinfold.replication.MemberOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The name of a cluster member and the address at which other members reach it.
public record MemberAddress(String name, ListenAddress address) {

  static final String ALLOWED = "NAME=HOST:PORT, such as one=10.0.0.1:9098";

  /// The reason why [#hasValidHost] is false.
  public static final String INVALID_HOST =
      "members cannot connect to a host name that contains '_'";

  /// Starts the error for a server that may find its entry once more host names resolve.
  public static final String UNRESOLVED =
      "no member has an address of this machine, and these host names do not resolve: ";

  private static final int PORT = 9098;
  private static final int CONNECT_MILLIS = 1_000;

  /// Parses `NAME=HOST:PORT`, or `NAME=HOST` with the default port. Returns null if the string is
  /// invalid.
  static @Nullable MemberAddress parse(String text) {
    String[] parts = text.strip().split("=", 2);
    if (parts.length < 2 || !MemberOptions.NAME.matcher(parts[0]).matches()) {
      return null;
    }
    ListenAddress address = ListenAddress.parse(parts[1]);
    if (address == null) {
      address = ListenAddress.parse(parts[1] + ":" + PORT);
    }
    return address == null || address.port() == 0 || address.isWildcard()
        ? null
        : new MemberAddress(parts[0], address);
  }

  /// Parses `NAME=HOST:PORT` or `NAME=HOST`.
  /// @throws ProblemException `invalid_member`
  public static MemberAddress of(String text) {
    MemberAddress member = parse(text);
    if (member == null) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_MEMBER,
                  "invalid member: expected "
                      + ALLOWED
                      + "; the name may contain letters, digits, '_' and '-'")
              .with("found", text));
    }
    return member;
  }

  /// Finds this server in a member list. Records an error and returns null if that is not possible.
  /// @param option the command line option to mention in the error
  static @Nullable MemberAddress self(
      List<MemberAddress> members,
      ConfigReader reader,
      Setting<?> list,
      Setting<@Nullable String> named,
      String option) {
    String name = reader.get(named);
    List<String> names = members.stream().map(MemberAddress::name).distinct().toList();
    if (Math.min(names.size(), members.stream().map(MemberAddress::address).distinct().count())
        < members.size()) {
      reader.wrong(
          list, "contains a duplicate name or address", "a unique name and address for each");
      return null;
    }
    for (MemberAddress member : members) {
      if (!member.hasValidHost()) {
        reader.wrong(list, member + ": " + INVALID_HOST, "an IP address, or a name without '_'");
        return null;
      }
    }
    // Checked first, so that a name which starts to resolve now is in at least one of the lists.
    List<String> unresolved =
        members.stream()
            .map(MemberAddress::address)
            .filter(address -> name == null && address.socketAddress().isUnresolved())
            .map(ListenAddress::host)
            .toList();
    List<MemberAddress> found =
        members.stream()
            .filter(member -> name == null ? member.isHere() : member.name().equals(name))
            .toList();
    if (found.size() == 1) {
      return found.getFirst();
    }
    reader.wrong(
        named,
        name == null ? whyUnidentified(unresolved, found.size()) : "no member has this name",
        "one of " + String.join(", ", names) + option);
    return null;
  }

  private static String whyUnidentified(List<String> unresolved, int local) {

    return local == 0 && !unresolved.isEmpty()
        ? UNRESOLVED + String.join(", ", unresolved)
        : local + " members have an address of this machine";
  }

  /// Returns whether gRPC and Ratis accept the host name.
  public boolean hasValidHost() {
    return !address.host().contains("_");
  }

  /// Returns whether the address belongs to this machine.
  boolean isHere() {
    try {
      InetAddress found = InetAddress.getByName(address.host());
      return found.isLoopbackAddress() || NetworkInterface.getByInetAddress(found) != null;
    } catch (IOException _) {
      return false;
    }
  }

  /// Returns whether the address accepts TCP connections.
  public boolean answers() {
    try (Socket socket = new Socket()) {
      socket.connect(address.socketAddress(), CONNECT_MILLIS);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public String toString() {
    return name + "=" + address;
  }
}
