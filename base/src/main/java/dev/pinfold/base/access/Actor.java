package dev.pinfold.base.access;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The caller or background task for which a thread changes pins. Each entry point runs its work
/// inside [#call] or [#run], and the stores record the actor with the change.
///
/// @param name stored in pin events: a type and an ID such as `job:ID`, or the name of a task
/// @param storageClasses the only storage classes whose requests the actor may change; empty for no
///     limit
public record Actor(String name, List<String> storageClasses) {

  /// The prefix of a token's name, before the token's ID.
  public static final String TOKEN = "token:";

  /// The prefix of an import's name, before the import's number.
  public static final String IMPORT = "import:";

  /// The server's housekeeping.
  public static final Actor SERVER = named("server");

  /// The promotion and demotion of requests between tiers.
  public static final Actor TIERS = named("tiers");

  private static final ScopedValue<Actor> CURRENT = ScopedValue.newInstance();

  public Actor {
    storageClasses = List.copyOf(storageClasses);
  }

  /// Returns an actor without limits.
  public static Actor named(String name) {
    return new Actor(name, List.of());
  }

  /// Returns the actor of the current thread, or null if it has none.
  public static @Nullable Actor current() {
    return CURRENT.isBound() ? CURRENT.get() : null;
  }

  /// Runs work on the current thread as this actor, and returns its result.
  public <T extends @Nullable Object> T call(Supplier<T> work) {
    return bound().call(work::get);
  }

  /// Runs work on the current thread as this actor.
  public void run(Runnable work) {
    bound().run(work);
  }

  /// Returns the binding of this actor, to which further scoped values can be added.
  public ScopedValue.Carrier bound() {
    return ScopedValue.where(CURRENT, this);
  }
}
