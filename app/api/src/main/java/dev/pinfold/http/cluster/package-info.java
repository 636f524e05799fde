/// The IPFS Cluster REST API, with the paths, JSON, status codes and error messages of version
/// 1.1.6.
/// Pin rules are implemented elsewhere.
@NullMarked
package dev.pinfold.http.cluster;

import org.jspecify.annotations.NullMarked;
