@NullMarked
package dev.pinfold.node.network;

import org.jspecify.annotations.NullMarked;
