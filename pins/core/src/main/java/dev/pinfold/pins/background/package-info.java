/// The mechanisms that all background work shares: the walk, the feed follower, the lease and the
/// pacer. This module's `DESIGN.md` explains how a task combines them.
///
/// It contains no feature, and starts no thread.
@NullMarked
package dev.pinfold.pins.background;

import org.jspecify.annotations.NullMarked;
