/// The IPFS Pinning Service API, version 1.0.0, with optional extensions.
/// Pin rules are implemented elsewhere.
@NullMarked
package dev.pinfold.http.pinning;

import org.jspecify.annotations.NullMarked;
