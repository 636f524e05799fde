package dev.pinfold.pins.move;

import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.Registry;

/// A pin store together with its registry.
///
/// @param name the store's name in the configuration: `embedded` or `cql`
public record Backend(String name, MovablePinStore pins, Registry registry) {}
