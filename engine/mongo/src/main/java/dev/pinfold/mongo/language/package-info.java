/// MongoDB's language over documents in memory: filters, expressions, updates, pipelines. Each is
/// compiled once, which finds its mistakes. Nothing here changes a value that it is given.
@NullMarked
package dev.pinfold.mongo.language;

import org.jspecify.annotations.NullMarked;
