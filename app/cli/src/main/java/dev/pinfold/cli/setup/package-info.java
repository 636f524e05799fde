/// `pinfold init`: generates the configuration, secrets and certificates of a new server.
///
/// This package does not start any process.
@NullMarked
package dev.pinfold.cli.setup;

import org.jspecify.annotations.NullMarked;
