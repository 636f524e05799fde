/// Translates the configuration of an IPFS Cluster peer, for the `--from` option of `init` and
/// `agent`.
@NullMarked
package dev.pinfold.cli.servicejson;

import org.jspecify.annotations.NullMarked;
