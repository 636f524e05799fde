/// Exports and imports the full state of a store as NDJSON that any store can load. The state
/// includes pins, placements, requests, events, operations, owners, tokens, peers and the audit
/// log.
@NullMarked
package dev.pinfold.pins.state;

import org.jspecify.annotations.NullMarked;
