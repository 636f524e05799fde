package dev.pinfold.pins.move;

import dev.pinfold.base.Problem;
import org.jspecify.annotations.Nullable;

/// The progress of a move.
///
/// @param pins the number of pins in the active store
/// @param perSecond the recent number of pins copied or compared per second
/// @param atEnd whether all changes are replicated
/// @param failure why the last step failed, or null if it succeeded; a failed step is retried
public record MoveStatus(
    MoveState state, long pins, double perSecond, boolean atEnd, @Nullable Problem failure) {}
