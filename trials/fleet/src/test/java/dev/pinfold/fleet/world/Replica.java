package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;

/// The content of one root on one peer.
record Replica(String peer, Block root) {}
