/// Request parsing, owner scopes, auditing and JSON formats that the admin API's resources share.
/// This package declares no routes.
@NullMarked
package dev.pinfold.http.admin.support;

import org.jspecify.annotations.NullMarked;
