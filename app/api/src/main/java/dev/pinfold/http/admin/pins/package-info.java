/// The admin API's resources for pins, requests and bulk jobs. The pin service applies the
/// rules.
@NullMarked
package dev.pinfold.http.admin.pins;

import org.jspecify.annotations.NullMarked;
