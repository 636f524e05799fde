/// ZFS support in the server: its dataset, scheduled checkpoints, replication and monitoring.
@NullMarked
package dev.pinfold.node.volume;

import org.jspecify.annotations.NullMarked;
