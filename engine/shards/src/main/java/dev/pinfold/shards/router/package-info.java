/// The way of a request to its shards: a [dev.pinfold.documents.Database] whose documents lie on
/// many nodes.
@NullMarked
package dev.pinfold.shards.router;

import org.jspecify.annotations.NullMarked;
