/// BSON values with MongoDB's ordering and arithmetic, and MongoDB's error codes.
@NullMarked
package dev.pinfold.mongo.values;

import org.jspecify.annotations.NullMarked;
