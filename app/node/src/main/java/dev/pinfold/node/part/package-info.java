/// The interface through which the core of the server uses its optional parts.
@NullMarked
package dev.pinfold.node.part;

import org.jspecify.annotations.NullMarked;
