/// The Raft log, based on Apache Ratis, and the state machine that applies it to a replica.
@NullMarked
package dev.pinfold.replication.log;

import org.jspecify.annotations.NullMarked;
