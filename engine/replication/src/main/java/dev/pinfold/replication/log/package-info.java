/// The log of Raft, which Apache Ratis keeps, and what its entries do to a replica.
@NullMarked
package dev.pinfold.replication.log;

import org.jspecify.annotations.NullMarked;
