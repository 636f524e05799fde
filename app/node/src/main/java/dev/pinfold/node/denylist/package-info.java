/// Reads denylists in the compact denylist format (IPIP-383) and rejects the content that they
/// list.
@NullMarked
package dev.pinfold.node.denylist;

import org.jspecify.annotations.NullMarked;
