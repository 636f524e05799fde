/// Decides which daemons' gateways this server may use, probes them, and orders them for a request.
/// This package neither checks a reader's access nor streams content.
@NullMarked
package dev.pinfold.gateway.holders;

import org.jspecify.annotations.NullMarked;
