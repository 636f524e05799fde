/// The admin API's resources for import, export and store migration. They transfer metadata, not
/// content.
@NullMarked
package dev.pinfold.http.admin.transfer;

import org.jspecify.annotations.NullMarked;
