/// A model of Kubo and of the RPC calls that the agent makes. Knows nothing about pin requests.
package dev.pinfold.fleet.kubo;
