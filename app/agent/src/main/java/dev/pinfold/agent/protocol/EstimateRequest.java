package dev.pinfold.agent.protocol;

/// The server's question how many bytes of a DAG the daemon lacks.
///
/// @param sizeBytes the size of the whole DAG
/// @param backup whether to read the content backup, because no live peer has the DAG
public record EstimateRequest(String cid, long sizeBytes, boolean backup) {}
