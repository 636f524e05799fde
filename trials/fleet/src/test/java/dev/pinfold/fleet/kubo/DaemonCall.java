package dev.pinfold.fleet.kubo;

import dev.pinfold.model.Multihash;
import java.util.Map;
import java.util.Set;

/// An RPC call and the state in which a daemon received it, for a replay on real Kubo.
///
/// @param provided the blocks that connected daemons could send
public record DaemonCall(
    String call,
    byte[] body,
    boolean hashOnRead,
    Set<Block> pins,
    Map<Multihash, Repository.BlockFile> files,
    Map<Multihash, byte[]> provided) {}
