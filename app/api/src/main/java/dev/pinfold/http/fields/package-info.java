/// The pin fields that Pinfold adds to IPFS Cluster's options, as all APIs read, write and filter
/// them.
@NullMarked
package dev.pinfold.http.fields;

import org.jspecify.annotations.NullMarked;
