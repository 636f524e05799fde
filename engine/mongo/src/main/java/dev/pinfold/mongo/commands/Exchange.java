package dev.pinfold.mongo.commands;

import dev.pinfold.mongo.values.MemoryBudget;
import java.util.function.BooleanSupplier;

/// One message and its response, on a connection.
///
/// @param memory the budget for both, which lasts until the response has been sent
/// @param isAbandoned returns whether the client has closed the connection without waiting for the
/// response
public record Exchange(MemoryBudget memory, BooleanSupplier isAbandoned) {}
