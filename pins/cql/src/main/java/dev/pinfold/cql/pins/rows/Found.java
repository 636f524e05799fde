package dev.pinfold.cql.pins.rows;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import org.jspecify.annotations.Nullable;

/// The current state of a pin and of a request on it.
///
/// @param request the request with its pin's status; null if it is missing or was not requested
/// @param pin the pin, or null if it does not exist
/// @param version the version of the row read, even for a removed pin; 0 if there is no row
public record Found(@Nullable PinRequest request, @Nullable Pin pin, long version) {}
