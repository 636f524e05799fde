package dev.pinfold.cql.schema;

import com.datastax.oss.driver.api.core.CqlSession;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.Credentials;
import org.jspecify.annotations.Nullable;

/// Checks that the database user has the permissions a server needs, by running statements that
/// change nothing. `docs/operations/cql.md` lists the permissions.
final class Rights {

  private final CqlSession session;
  private final CqlConfig config;

  Rights(CqlSession session, CqlConfig config) {
    this.session = session;
    this.config = config;
  }

  /// Explains a denied statement with the missing permissions, if the store needs any of them.
  ProblemException explained(ProblemException failure) {
    Checked checked = failure.problem().code().equals(ErrorCodes.STORE_DENIED) ? ofTables() : null;
    return checked == null || checked.advice().isEmpty()
        ? failure
        : new ProblemException(failure.problem().with("advice", checked.advice()), failure);
  }

  /// Whether the user may read and write the tables.
  Checked ofTables() {
    String subject = "rights";
    String keyspace = config.keyspace();
    String table = keyspace + ".facts";
    String missing = "";
    if (isDenied("SELECT name FROM " + table + " LIMIT 1")) {
      missing = "read";
    } else if (isDenied("DELETE FROM " + table + " WHERE name = 'none' IF EXISTS")) {
      missing = "write";
    }
    if (missing.isEmpty() && isDenied("SELECT version FROM system.versions")) {
      return Checked.fault(
          subject,
          user() + " may not read ScyllaDB's version",
          "GRANT SELECT ON system.versions TO " + user());
    }
    return missing.isEmpty()
        ? Checked.fine(subject, "the user can read and write the tables")
        : Checked.fault(
            subject,
            user() + " may not " + missing + " the tables",
            "GRANT SELECT ON KEYSPACE "
                + keyspace
                + " TO "
                + user()
                + "; GRANT MODIFY ON KEYSPACE "
                + keyspace
                + " TO "
                + user());
  }

  private boolean isDenied(String statement) {
    try {
      CqlSessions.execute(session, statement);
      return false;
    } catch (ProblemException e) {
      if (e.problem().code().equals(ErrorCodes.STORE_DENIED)) {
        return true;
      }
      if (e.problem().code().equals(ErrorCodes.STORE_STATEMENT_REFUSED)) {
        // Other checks report what is missing.
        return false;
      }
      throw e;
    }
  }

  /// What to do about something that could not be looked at.
  ///
  /// @param resource what the statement reads, as `GRANT` has it
  /// @throws ProblemException the failure, if it is another
  Checked missing(String subject, String resource, ProblemException failure) {
    if (!failure.problem().code().equals(ErrorCodes.STORE_DENIED)) {
      throw failure;
    }
    return Checked.warning(
        subject,
        "not checked: " + user() + " may not read " + resource,
        "GRANT SELECT ON " + resource + " TO " + user());
  }

  /// The name in the way in which statements have it.
  private String user() {
    @Nullable Credentials credentials = config.credentials();
    String name = credentials == null ? "anonymous" : credentials.user();
    return name.matches("[a-z][a-z0-9_]*") ? name : '"' + name.replace("\"", "\"\"") + '"';
  }
}
