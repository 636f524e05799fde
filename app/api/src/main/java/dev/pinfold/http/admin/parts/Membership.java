package dev.pinfold.http.admin.parts;

import dev.pinfold.http.json.JsonWriter;
import java.util.Map;

/// The membership of a replicated store. Changes run on the leader and throw problems on failure.
public interface Membership {

  /// Writes the cluster status as this member sees it.
  void status(JsonWriter json);

  /// Returns the messages of firing alerts, by stable name.
  Map<String, String> alerts();

  void add(String name, String address);

  void remove(String name);

  /// Transfers leadership. Returns normally only on the named member, once it is the leader.
  void transfer(String name);

  /// Starts a consistency check of the members' databases.
  void compare();
}
