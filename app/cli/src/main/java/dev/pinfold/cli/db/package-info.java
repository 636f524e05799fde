/// `pinfold db`: the commands that work on the documents of a database directory.
///
/// This package is independent of pins and owners.
@NullMarked
package dev.pinfold.cli.db;

import org.jspecify.annotations.NullMarked;
