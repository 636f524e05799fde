/// Values of BSON as MongoDB orders, adds and refuses them.
@NullMarked
package dev.pinfold.mongo.values;

import org.jspecify.annotations.NullMarked;
