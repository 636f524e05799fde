/// Authentication and authorization of MongoDB clients.
@NullMarked
package dev.pinfold.mongo.access;

import org.jspecify.annotations.NullMarked;
