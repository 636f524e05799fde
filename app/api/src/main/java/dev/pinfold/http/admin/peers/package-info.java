/// The admin API's resources for peers and their agents. The pin service assigns the work.
@NullMarked
package dev.pinfold.http.admin.peers;

import org.jspecify.annotations.NullMarked;
