/// What members say to each other beside Raft, on the same port and under the same TLS.
@NullMarked
package dev.pinfold.replication.link;

import org.jspecify.annotations.NullMarked;
