/// Tests of the HTTP APIs and the console, mostly with official clients.
@NullMarked
package dev.pinfold.acceptance.api;

import org.jspecify.annotations.NullMarked;
