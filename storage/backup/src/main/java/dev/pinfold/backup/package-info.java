/// Backups of databases: an archive elsewhere gets copies of the tables from time to time, and the
/// journal all the time. From it a database comes back as it was at any moment. No pins, no threads
/// that outlive a call, no configuration. `DESIGN.md` has the format and the rules.
@NullMarked
package dev.pinfold.backup;

import org.jspecify.annotations.NullMarked;
