package dev.pinfold.feeds.verify;

import dev.pinfold.feeds.Remote;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Tag;

@Tag("feeds")
final class SnowflakeTest extends WarehouseContract {
  @Override
  SystemProcess start() throws IOException {
    // By default, the driver probes cloud metadata addresses.
    System.setProperty("net.snowflake.jdbc.disablePlatformDetection", "true");
    return Systems.snowflake(true);
  }

  @Override
  String driverName() {
    return "snowflake";
  }

  @Override
  Remote remote() {
    return new Remote(
        system.url("snowflake", "/pins/feeds?ssl=off&account=test&warehouse=loading"),
        "pinfold",
        Systems.SECRET,
        null);
  }

  @Override
  List<List<String>> query(String sql) throws SQLException {
    Properties options = new Properties();
    options.setProperty("disablePlatformDetection", "true");
    options.setProperty("CLIENT_OUT_OF_BAND_TELEMETRY_ENABLED", "false");
    options.setProperty("user", "pinfold");
    options.setProperty("password", Systems.SECRET);
    String url = "jdbc:" + system.url("snowflake", "/?ssl=off&account=test&db=pins&schema=feeds");
    Driver jdbc =
        ServiceLoader.load(Driver.class, driver().getClass().getClassLoader())
            .findFirst()
            .orElseThrow();
    List<List<String>> rows = new ArrayList<>();
    try (Connection connection = jdbc.connect(url, options);
        Statement statement = connection.createStatement()) {
      if (statement.execute(sql)) {
        for (ResultSet result = statement.getResultSet(); result.next(); ) {
          List<String> cells = new ArrayList<>();
          for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
            cells.add(result.getString(column));
          }
          rows.add(cells);
        }
      }
    }
    return rows;
  }
}
