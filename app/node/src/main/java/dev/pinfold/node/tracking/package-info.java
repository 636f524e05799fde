/// Runs the tracking of IPNS and DNSLink names on the IPFS daemon of the server.
@NullMarked
package dev.pinfold.node.tracking;

import org.jspecify.annotations.NullMarked;
