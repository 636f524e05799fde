/// Tests of pinning, replication and repair with agents and real IPFS daemons.
@NullMarked
package dev.pinfold.acceptance.daemons;

import org.jspecify.annotations.NullMarked;
