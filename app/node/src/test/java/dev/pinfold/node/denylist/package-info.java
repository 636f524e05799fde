@NullMarked
package dev.pinfold.node.denylist;

import org.jspecify.annotations.NullMarked;
