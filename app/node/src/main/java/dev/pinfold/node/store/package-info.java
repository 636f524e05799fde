/// Opens the configured pin store and builds the caches and services on it.
@NullMarked
package dev.pinfold.node.store;

import org.jspecify.annotations.NullMarked;
