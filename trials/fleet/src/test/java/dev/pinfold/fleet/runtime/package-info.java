/// Runs ordinary threaded code deterministically on a virtual clock. Knows nothing about pins.
package dev.pinfold.fleet.runtime;
