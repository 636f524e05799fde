/// The types of configuration values, and their parsers. This package declares no keys.
@NullMarked
package dev.pinfold.node.config.value;

import org.jspecify.annotations.NullMarked;
