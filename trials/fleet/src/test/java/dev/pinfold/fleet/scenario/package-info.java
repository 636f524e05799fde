/// Scenarios as data: their text form, generation and shrinking. Runs no product code.
package dev.pinfold.fleet.scenario;
