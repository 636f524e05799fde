package dev.pinfold.agent.protocol;

/// The server's question how many bytes of a DAG the daemon lacks.
///
/// @param sizeBytes the size of all wanted blocks
/// @param recursive false if only the root block is wanted
/// @param backup whether to read the content backup, because no live peer has the DAG
public record EstimateRequest(String cid, long sizeBytes, boolean recursive, boolean backup) {}
