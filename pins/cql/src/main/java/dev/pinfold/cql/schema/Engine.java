package dev.pinfold.cql.schema;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.CqlSessions;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Product and version of a database node.
///
/// @param version as reported by the node
record Engine(Product product, int major, int minor, String version) {

  private static final Pattern VERSION = Pattern.compile("(\\d{1,6})\\.(\\d{1,6}).*");

  private static final int YEARS = 2000;

  /// Supported products.
  enum Product {
    CASSANDRA("Cassandra"),
    SCYLLA("ScyllaDB");

    private final String text;

    Product(String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  static Engine of(Product product, String version) {
    Matcher matcher = VERSION.matcher(version);
    return matcher.matches()
        ? new Engine(
            product,
            Integer.parseInt(matcher.group(1)),
            Integer.parseInt(matcher.group(2)),
            version)
        : new Engine(product, 0, 0, version);
  }

  /// Queries a node's product and version. ScyllaDB reports its own version in a table that
  /// Cassandra lacks, and a compatible Cassandra version in the standard table.
  static Engine of(CqlSession session, Node node) {
    try {
      Row row = ask(session, node, "SELECT version FROM system.versions WHERE key = 'local'");
      return of(Product.SCYLLA, Objects.requireNonNull(row.getString(0)));
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.STORE_STATEMENT_REFUSED)) {
        throw e;
      }
      Row row = ask(session, node, "SELECT release_version FROM system.local");
      return of(Product.CASSANDRA, Objects.requireNonNull(row.getString(0)));
    }
  }

  /// Returns a setting of a node with this engine, or null if it has none of that name.
  @Nullable String setting(CqlSession session, Node node, String name) {
    String table = product == Product.SCYLLA ? "system.config" : "system_views.settings";
    SimpleStatement query =
        SimpleStatement.newInstance("SELECT value FROM " + table + " WHERE name = ?", name);
    Row row = CqlSessions.execute(session, query.setNode(node)).one();
    // ScyllaDB's values are JSON.
    return row == null ? null : Objects.requireNonNullElse(row.getString(0), "").replace("\"", "");
  }

  private static Row ask(CqlSession session, Node node, String cql) {
    return Objects.requireNonNull(
        CqlSessions.execute(session, SimpleStatement.newInstance(cql).setNode(node)).one());
  }

  /// Returns whether the engine has all features that Pinfold needs.
  boolean isSupported() {
    return switch (product) {
      case CASSANDRA -> isAtLeast(4, 1);
      // Versions with a year are another line: 2024.1 is based on 5.4.
      case SCYLLA -> major < YEARS ? isAtLeast(5, 4) : isAtLeast(2024, 1);
    };
  }

  /// Returns whether keyspaces can have tablets without support for conditional writes. From the
  /// documentation of ScyllaDB: tablets come with 6.0 and 2024.2, conditional writes on them with
  /// 2025.4.
  boolean hasTabletsWithoutConditions() {
    return product == Product.SCYLLA
        && !isAtLeast(2025, 4)
        && (major < YEARS ? isAtLeast(6, 0) : isAtLeast(2024, 2));
  }

  /// How to make the replicas of a keyspace in a data centre equal, for the operator.
  String repairing(String keyspace, String dataCentre) {
    String everyNode = "on each node of " + dataCentre + ": nodetool repair ";
    return switch (product) {
      case CASSANDRA -> everyNode + "-full " + keyspace;
      // Each command leaves the other kind of keyspaces alone.
      case SCYLLA ->
          prefersTablets()
              ? "on one node: nodetool cluster repair "
                  + keyspace
                  + "; if the keyspace has no tablets, "
                  + everyNode
                  + "-pr "
                  + keyspace
              : everyNode + "-pr " + keyspace;
    };
  }

  /// How to fill the replicas of a data centre that had none, for the operator.
  ///
  /// @param source a data centre that has the data
  String rebuilding(String keyspace, String dataCentre, String source) {
    String before = "before sending queries to " + dataCentre + ", ";
    String everyNode = "on each of its nodes: nodetool rebuild ";
    return before
        + switch (product) {
          case CASSANDRA -> everyNode + "-ks " + keyspace + " -- " + source;
          case SCYLLA ->
              prefersTablets()
                  ? "on one node: nodetool cluster repair "
                      + keyspace
                      + "; if the keyspace has no tablets, "
                      + everyNode
                      + source
                  : everyNode + source;
        };
  }

  /// Returns whether new keyspaces use tablets by default.
  boolean prefersTablets() {
    return product == Product.SCYLLA && isAtLeast(2025, 4);
  }

  private boolean isAtLeast(int leastMajor, int leastMinor) {
    return major > leastMajor || (major == leastMajor && minor >= leastMinor);
  }

  @Override
  public String toString() {
    return product + " " + version;
  }
}
