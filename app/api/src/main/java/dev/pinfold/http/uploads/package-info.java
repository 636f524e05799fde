/// The upload routes of the admin API: forms, signed URLs and resumable uploads with tus 1.0. This
/// package keeps the bytes until all have arrived. `UploadHandler` then stores and pins them.
@NullMarked
package dev.pinfold.http.uploads;

import org.jspecify.annotations.NullMarked;
