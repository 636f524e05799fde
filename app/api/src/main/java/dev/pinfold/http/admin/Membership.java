package dev.pinfold.http.admin;

import dev.pinfold.http.json.JsonWriter;
import java.util.Map;

/// The members of a replicated store. Changes are asked of its leader, and throw problems.
public interface Membership {

  /// Writes how they are, as this one sees it.
  void status(JsonWriter json);

  /// What needs somebody, by names that are never changed.
  Map<String, String> alerts();

  void add(String name, String address);

  void remove(String name);

  /// Returns only on the member of that name, when it leads.
  void transfer(String name);

  /// Begins a comparison of their databases.
  void compare();
}
