/// Access to a data directory while its server is stopped, with the rules for Raft members. It does
/// not create or change datasets.
@NullMarked
package dev.pinfold.volumes.offline;

import org.jspecify.annotations.NullMarked;
