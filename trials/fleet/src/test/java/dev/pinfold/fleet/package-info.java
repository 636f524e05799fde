/// The fleet simulation's command and tests; see docs/design/fleet-simulation.md.
package dev.pinfold.fleet;
