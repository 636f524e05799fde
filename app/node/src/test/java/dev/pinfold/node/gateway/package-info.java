@NullMarked
package dev.pinfold.node.gateway;

import org.jspecify.annotations.NullMarked;
