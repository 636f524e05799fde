/// The server's listener for MongoDB's drivers.
@NullMarked
package dev.pinfold.node.documents;

import org.jspecify.annotations.NullMarked;
