/// Verifies, confirms and scrubs the replicas on the daemon. This package does not execute the work
/// that the server assigns.
@NullMarked
package dev.pinfold.agent.verify;

import org.jspecify.annotations.NullMarked;
