/// Continuous backup and point-in-time recovery for databases. An archive receives periodic base
/// backups and a continuous copy of the journal.
///
/// This package knows nothing about pins or server configuration, and starts no thread that
/// outlives a call. `DESIGN.md` describes the format and the invariants.
@NullMarked
package dev.pinfold.backup;

import org.jspecify.annotations.NullMarked;
