package dev.pinfold.feeds.carrier;

import dev.pinfold.feeds.Pace;
import java.time.Duration;

/// What a feed is to do.
///
/// @param to the sink, for people
/// @param checkEvery zero for never
/// @param stalledAfter how long nothing may move, or changes may wait, before an alert
/// @param disposable whether the sink may be emptied without a yes
public record FeedPlan(
    String name,
    String to,
    Pace pace,
    Duration checkEvery,
    Duration stalledAfter,
    boolean disposable) {}
