/// Reads users' input files: decompresses and decodes them ([dev.pinfold.files.PlainInput]), and
/// splits them into JSON documents ([dev.pinfold.files.JsonDocuments]) or CSV rows
/// ([dev.pinfold.files.TableRows]).
///
/// This package does not depend on pins or databases.
@NullMarked
package dev.pinfold.files;

import org.jspecify.annotations.NullMarked;
