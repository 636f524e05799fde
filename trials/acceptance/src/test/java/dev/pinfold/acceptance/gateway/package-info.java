/// Tests of the gateway with real daemons and clients.
@NullMarked
package dev.pinfold.acceptance.gateway;

import org.jspecify.annotations.NullMarked;
