package dev.pinfold.cassandra;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// The parts of running one node that differ between the databases.
sealed interface NodeProgram permits CassandraProgram, ScyllaProgram {

  /// Writes the node's configuration, over that of a former ring.
  void configure(NodeFiles.Identity identity, RingOptions.Place place) throws IOException;

  /// Returns the command that runs the node in the foreground.
  List<String> command() throws IOException;

  List<String> nodetool(List<String> arguments);

  /// Asks the running node for its view of the ring.
  NodeStatus status() throws IOException;

  Path log();
}
