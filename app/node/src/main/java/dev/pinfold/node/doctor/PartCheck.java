package dev.pinfold.node.doctor;

import dev.pinfold.node.config.NodeConfig;
import java.time.Instant;
import java.util.List;

/// The `doctor` checks of an optional part of the server.
public interface PartCheck {

  /// Checks the part's configuration and, through `server`, its state. Changes nothing.
  List<Finding> examine(NodeConfig config, RunningServer server, Instant now);
}
