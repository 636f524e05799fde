/// The HTTP framework: request processing before and after a handler, and the handler's view of a
/// request.
/// An [Api] combines a [Router] with an error format, authentication and limits. Handlers read an
/// [Exchange] and respond once. This package, `json` and `auth` are independent of the HTTP server,
/// which the `server` package hides behind `Transport`. None of them depends on RocksDB.
@NullMarked
package dev.pinfold.http;

import org.jspecify.annotations.NullMarked;
