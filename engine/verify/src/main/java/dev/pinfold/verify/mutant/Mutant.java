package dev.pinfold.verify.mutant;

import dev.pinfold.verify.explore.Property;
import dev.pinfold.verify.protocol.Configuration;

/// A broken variant of the protocol, with transactions that expose the fault.
///
/// @param title a one-line description of the fault
/// @param why the reason that the variant fails, or the rule that the protocol uses instead
/// @param breaks the property that the checks must find violated
public record Mutant(
    String name, String title, String why, Configuration configuration, Property breaks) {}
