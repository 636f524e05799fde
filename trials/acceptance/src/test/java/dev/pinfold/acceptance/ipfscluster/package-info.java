/// Tests that compare Pinfold with a real IPFS Cluster, or migrate from one.
@NullMarked
package dev.pinfold.acceptance.ipfscluster;

import org.jspecify.annotations.NullMarked;
