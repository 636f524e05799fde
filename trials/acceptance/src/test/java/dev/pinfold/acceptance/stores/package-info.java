/// Tests of the CQL store, ZFS volumes, MongoDB drivers, imports and store migration.
@NullMarked
package dev.pinfold.acceptance.stores;

import org.jspecify.annotations.NullMarked;
