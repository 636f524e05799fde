/// The identity and the limits of a caller, which the HTTP APIs, the gateway and the pin stores
/// share. This package does not authenticate callers.
@NullMarked
package dev.pinfold.base.access;

import org.jspecify.annotations.NullMarked;
