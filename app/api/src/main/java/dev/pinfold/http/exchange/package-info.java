/// Import and export of pin lists, in IPFS Cluster's format and others.
/// This package does not depend on HTTP requests, so it also works without a server.
@NullMarked
package dev.pinfold.http.exchange;

import org.jspecify.annotations.NullMarked;
