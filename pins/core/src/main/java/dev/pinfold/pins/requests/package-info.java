/// The ids and limits of pin requests, and the links between requests: retentions of replaced roots
/// and chains of shards.
///
/// This package checks neither permissions nor quotas.
@NullMarked
package dev.pinfold.pins.requests;

import org.jspecify.annotations.NullMarked;
