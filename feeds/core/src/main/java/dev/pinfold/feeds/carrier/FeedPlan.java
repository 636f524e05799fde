package dev.pinfold.feeds.carrier;

import dev.pinfold.feeds.Pace;
import java.time.Duration;

/// The settings of a feed.
///
/// @param to a description of the sink, for display
/// @param checkEvery the interval between consistency checks; zero disables them
/// @param stalledAfter how long the feed may stall or lag before an alert fires
/// @param disposable whether the sink may be emptied without confirmation
public record FeedPlan(
    String name,
    String to,
    Pace pace,
    Duration checkEvery,
    Duration stalledAfter,
    boolean disposable) {}
