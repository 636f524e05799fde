/// The MongoDB query language, evaluated on documents in memory: filters, expressions, updates and
/// pipelines. Each is validated when it is compiled. No code here modifies its input values.
@NullMarked
package dev.pinfold.mongo.language;

import org.jspecify.annotations.NullMarked;
