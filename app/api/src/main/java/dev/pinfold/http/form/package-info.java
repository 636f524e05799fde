/// Parses the multipart forms of uploads, and spools them on disk. This package calls no daemon and
/// knows nothing about pins or quotas.
@NullMarked
package dev.pinfold.http.form;

import org.jspecify.annotations.NullMarked;
