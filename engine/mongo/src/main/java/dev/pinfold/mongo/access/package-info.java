/// Who a client is, and what it may do.
@NullMarked
package dev.pinfold.mongo.access;

import org.jspecify.annotations.NullMarked;
