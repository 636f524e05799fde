/// The replication part: cluster status, membership changes and conversion to a standalone server.
@NullMarked
package dev.pinfold.node.member;

import org.jspecify.annotations.NullMarked;
