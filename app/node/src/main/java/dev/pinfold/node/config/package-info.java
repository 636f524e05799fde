/// Reads and validates the configuration from a YAML file, the environment and the command line.
/// This package opens none of the configured resources, except small files with credentials and
/// tokens.
@NullMarked
package dev.pinfold.node.config;

import org.jspecify.annotations.NullMarked;
