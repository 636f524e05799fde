/// Sinks for PostgreSQL, MongoDB and Neo4j, each using the database's own driver.
@NullMarked
package dev.pinfold.feeds.databases;

import org.jspecify.annotations.NullMarked;
