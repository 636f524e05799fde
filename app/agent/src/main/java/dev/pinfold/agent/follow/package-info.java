/// Mirrors a published pinset on a volunteer's IPFS daemon. A follower is not a peer: it only reads
/// a public listing, and the server does not know it.
@NullMarked
package dev.pinfold.agent.follow;

import org.jspecify.annotations.NullMarked;
