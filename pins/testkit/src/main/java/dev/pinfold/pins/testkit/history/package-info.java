/// Records histories of concurrent calls to a store and checks them for linearizability. This
/// package depends on no particular store.
@NullMarked
package dev.pinfold.pins.testkit.history;

import org.jspecify.annotations.NullMarked;
