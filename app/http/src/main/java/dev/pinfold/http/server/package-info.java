/// Sockets, TLS and HTTP/1.1. This is the only package that depends on Jetty.
@NullMarked
package dev.pinfold.http.server;

import org.jspecify.annotations.NullMarked;
