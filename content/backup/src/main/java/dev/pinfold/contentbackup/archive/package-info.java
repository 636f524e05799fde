/// The archive of pinned content: its format, index, verification and retention. It does not decide
/// which pins are exported or restored, and does not contact daemons.
@NullMarked
package dev.pinfold.contentbackup.archive;

import org.jspecify.annotations.NullMarked;
