@NullMarked
package dev.pinfold.node.listen;

import org.jspecify.annotations.NullMarked;
