/// The commands and output formats of `ipfs-cluster-ctl`. They use only the HTTP APIs.
@NullMarked
package dev.pinfold.cli.client.clusterctl;

import org.jspecify.annotations.NullMarked;
