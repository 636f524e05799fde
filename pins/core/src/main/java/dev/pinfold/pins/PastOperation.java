package dev.pinfold.pins;

import dev.pinfold.model.Cid;
import java.time.Instant;

/// A completed operation and its original outcome.
///
/// @param at when it completed
/// @param cid the pin that it changed
/// @param outcome the outcome, not marked as repeated
public record PastOperation(Operation operation, Instant at, Cid cid, Outcome.Done outcome) {}
