/// A blocking HTTP/1.1 client for Pinfold servers, IPFS daemons and IPFS Cluster.
///
/// `java.net.http` cannot serve these callers. It hides trailers, in which Kubo and IPFS Cluster
/// report errors, has no Unix sockets, and does not read a response until it has sent the whole
/// request, which deadlocks an import. Jetty's client can, but loading it takes several times as
/// long as a short command runs.
@NullMarked
package dev.pinfold.content.http;

import org.jspecify.annotations.NullMarked;
