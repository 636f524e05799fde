/// The pin service: owners, tokens, quotas, peer allocation and background tasks.
///
/// This package depends on no particular store and on no network protocol.
@NullMarked
package dev.pinfold.pins.service;

import org.jspecify.annotations.NullMarked;
