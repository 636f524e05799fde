package dev.pinfold.agent;

import dev.pinfold.agent.protocol.WorkItem;

/// A step of a work item. Each stage has its own [Lane], so a slow stage cannot delay another.
enum Stage {
  /// Pins content that the daemon already has, without using the network.
  LOCAL,
  /// Waits for a provider of the root block.
  SEARCH,
  /// Fetches the remaining blocks and pins them.
  TRANSFER,
  /// Copies blocks from the content backup. The item then starts again at [#LOCAL].
  RESTORE,
  UNPIN;

  static Stage first(WorkItem item) {
    return item.action() == WorkItem.Action.PIN ? LOCAL : UNPIN;
  }
}
