package dev.pinfold.shards.leader;

import dev.pinfold.shards.plan.Policy;
import java.time.Duration;
import java.util.List;

/// The balancer configuration, which the directory leader uses.
///
/// @param founders the addresses of the initial nodes; all must join before the first shards are
///     created
/// @param initial the number of initial shards
/// @param tier the storage tier of the initial shards
/// @param balances whether plans are applied automatically
/// @param lostAfter how long a node may be unresponsive before its replicas count as lost
public record Steering(
    List<String> founders,
    int initial,
    String tier,
    Policy policy,
    boolean balances,
    Duration lostAfter) {}
