/// The admin API's resources for owners, tokens and usage. The HTTP framework authenticates
/// requests.
@NullMarked
package dev.pinfold.http.admin.owners;

import org.jspecify.annotations.NullMarked;
