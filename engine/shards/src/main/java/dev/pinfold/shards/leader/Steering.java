package dev.pinfold.shards.leader;

import dev.pinfold.shards.plan.Policy;
import java.time.Duration;
import java.util.List;

/// What the leader of the directory goes by.
///
/// @param founders the addresses of the nodes that the first shards wait for
/// @param initial how many those are
/// @param tier of their storage
/// @param balances whether plans are carried out by themselves
/// @param lostAfter so long a silence the copies of a node count as gone
public record Steering(
    List<String> founders,
    int initial,
    String tier,
    Policy policy,
    boolean balances,
    Duration lostAfter) {}
