@NullMarked
package dev.pinfold.node.backup;

import org.jspecify.annotations.NullMarked;
