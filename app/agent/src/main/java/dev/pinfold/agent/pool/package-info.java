/// Measures and syncs the ZFS pool under the daemon's repository. This package changes no pool, and
/// leaves the reaction to a degraded one to the server.
@NullMarked
package dev.pinfold.agent.pool;

import org.jspecify.annotations.NullMarked;
