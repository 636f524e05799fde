package dev.pinfold.cassandra;

import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A running Cassandra or ScyllaDB cluster that replaces the shared node. System properties name
/// it.
record GivenCluster(List<InetSocketAddress> contactPoints, String dataCentre) {

  static final String HOSTS = "pinfold.cassandra.hosts";
  private static final String DATA_CENTRE = "pinfold.cassandra.dc";
  private static final int PORT = 9042;

  /// Returns the cluster that the system properties name, if any.
  static Optional<GivenCluster> find() {
    String hosts = System.getProperty(HOSTS, "");
    return hosts.isBlank()
        ? Optional.empty()
        : Optional.of(
            parse(hosts, System.getProperty(DATA_CENTRE, RingOptions.Place.DEFAULT.dataCentre())));
  }

  /// @param hosts `HOST` or `HOST:PORT`, separated by commas
  static GivenCluster parse(String hosts, String dataCentre) {
    List<InetSocketAddress> points = new ArrayList<>();
    for (String host : hosts.split(",", -1)) {
      URI address = URI.create("cql://" + host.strip());
      if (address.getHost() == null) {
        throw new IllegalArgumentException(
            HOSTS + " contains \"" + host + "\"; each entry must be HOST or HOST:PORT");
      }
      points.add(
          new InetSocketAddress(
              address.getHost(), address.getPort() < 0 ? PORT : address.getPort()));
    }
    return new GivenCluster(List.copyOf(points), dataCentre);
  }
}
