/// The simulated servers, hosts and clients, the steps that act on them, and the invariants. These
/// classes run inside the simulation's class loader.
package dev.pinfold.fleet.world;
