package dev.pinfold.cassandra;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A Cassandra node.
///
/// @param nodes the size of its ring
/// @param more further system properties
record CassandraProgram(
    NodeCommand java,
    NodeFiles files,
    RingOptions options,
    int jmxPort,
    int nodes,
    List<String> more)
    implements NodeProgram {

  @Override
  public void configure(NodeFiles.Identity identity, RingOptions.Place place) throws IOException {
    files.configure(identity, place, options);
  }

  @Override
  public List<String> command() throws IOException {
    return command(ClassArchive.of(java).used());
  }

  /// Skips the waits for other nodes, because all of them are known in advance.
  ///
  /// @param archived the options by which the JVM uses or records an archive of classes
  List<String> command(List<String> archived) {
    List<String> own = new ArrayList<>(files.options());
    own.addAll(
        List.of(
            "-Dcassandra.jmx.local.port=" + jmxPort,
            "-Dcassandra-foreground=yes",
            "-Dcassandra.ring_delay_ms=0",
            "-Dcassandra.skip_wait_for_gossip_to_settle=0",
            // Nodes that start together forget each other after half of this time.
            "-Dcassandra.gossip_quarantine_delay_ms=600000",
            "-Dcassandra.auto_bootstrap=false",
            "-Dcassandra.consistent.rangemovement=false"));
    if (options.authentication()) {
      own.add("-Dcassandra.superuser_setup_delay_ms=100");
      // Clients can then log in while a node is down.
      own.add("-Dcassandra.system_auth.default_rf=" + Math.min(3, nodes));
    }
    own.addAll(more);
    return java.node(options, archived, own);
  }

  @Override
  public List<String> nodetool(List<String> arguments) {
    return java.nodetool(jmxPort, arguments);
  }

  @Override
  public NodeStatus status() throws IOException {
    return NodeStatus.of(jmxPort);
  }

  @Override
  public Path log() {
    return files.systemLog();
  }
}
