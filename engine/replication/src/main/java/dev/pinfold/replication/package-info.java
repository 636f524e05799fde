/// A database on several machines: see [dev.pinfold.replication.Member], and `DESIGN.md` of this
/// module.
@NullMarked
package dev.pinfold.replication;

import org.jspecify.annotations.NullMarked;
