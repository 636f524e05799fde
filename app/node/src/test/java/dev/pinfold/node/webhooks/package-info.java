@NullMarked
package dev.pinfold.node.webhooks;

import org.jspecify.annotations.NullMarked;
