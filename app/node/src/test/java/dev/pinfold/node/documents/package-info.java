@NullMarked
package dev.pinfold.node.documents;

import org.jspecify.annotations.NullMarked;
