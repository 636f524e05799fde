package dev.pinfold.mongo.access;

import dev.pinfold.documents.Database;
import dev.pinfold.mongo.store.KnownRecords;
import dev.pinfold.mongo.store.Namespace;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Values;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// The users of a server: `root`, whose password is configured, and those created with
/// `createUser`. User names are global rather than per database.
///
/// Safe for use by many threads.
public final class Users {
  private static final String ROOT = "root";
  private static final int USERS_MAX = 100_000;

  private record User(BsonDocument stored, Account account) {}

  private final KnownRecords<User> users;
  private volatile @Nullable User root;
  private final byte[] decoy = Scram.random();
  private volatile boolean open;
  private @Nullable String ofRoot;

  /// @param password the password of `root`, or null for no such user
  public Users(Database database, @Nullable String password) {
    this.users = new KnownRecords<>(database, "users", Users::user);
    this.open = true;
    if (password != null) {
      setRoot(password);
    }
  }

  /// See [KnownRecords#maintain].
  public void maintain() {
    users.maintain();
  }

  private @Nullable User find(String name) {
    return name.equals(ROOT) ? root : users.all().get(name);
  }

  public synchronized void setRoot(String password) {
    if (!password.equals(ofRoot)) {
      root =
          user(
              ROOT,
              Values.document(
                  "db",
                  "admin",
                  "keys",
                  Scram.keys(password),
                  "roles",
                  List.of(Values.document("role", ROOT, "db", "admin"))));
      ofRoot = password;
      open = false;
    }
  }

  private static User user(String name, BsonDocument stored) {
    Map<String, Account.Right> rights = new HashMap<>();
    for (BsonValue each : stored.getArray("roles")) {
      Fields role = Fields.of("role", each, "role db");
      Account.Right right =
          switch (role.text("role")) {
            case "read", "readAnyDatabase" -> Account.Right.READ;
            case "readWrite", "dbOwner", "readWriteAnyDatabase" -> Account.Right.WRITE;
            case ROOT -> Account.Right.ADMINISTER;
            default ->
                throw Code.ROLE_NOT_FOUND.of(
                    "unsupported role: use read, readWrite, dbOwner, readAnyDatabase, readWriteAnyDatabase or root");
          };
      boolean ofAll = role.text("role").matches("root|.*AnyDatabase");
      Code.ROLE_NOT_FOUND.unless(
          !ofAll || role.text("db").equals("admin"),
          "a role that applies to all databases must have db set to admin");
      rights.merge(
          ofAll ? Account.ANY : Namespace.checked(role.text("db"), ROOT).database(),
          right,
          BinaryOperator.maxBy(Comparator.naturalOrder()));
    }
    return new User(stored, new Account(name, rights, null));
  }

  /// Returns whether authentication is off, which is so until the server has had a user.
  public boolean isOpen() {
    if (open && !users.all().isEmpty()) {
      open = false;
    }
    return open;
  }

  /// Returns a user's keys. For an unknown name it returns decoy keys that match no password.
  BsonDocument keys(String name) {
    User user = find(name);
    if (user == null) {
      users.refresh();
      user = find(name);
    }
    return user == null
        ? Values.document(
            "salt",
            Arrays.copyOf(Scram.sign(decoy, name), decoy.length),
            "iterations",
            Scram.ITERATIONS,
            "stored",
            decoy)
        : user.stored().getDocument("keys");
  }

  /// Returns a user's account, or null if the user was dropped or the keys have changed.
  @Nullable Account account(String name, BsonDocument keys) {
    User user = find(name);
    return user != null && keys.equals(user.stored().get("keys")) ? user.account() : null;
  }

  /// Creates or updates a user from the `pwd` and `roles` fields of a command.
  public synchronized void put(String name, String database, Fields command, boolean isNew) {
    users.refresh();
    Code.USER_EXISTS.unless(!isNew || find(name) == null, "user " + name + " already exists");
    Code.BAD_VALUE.unless(
        name.matches("[^\\s\\p{Cntrl}]{1,128}")
            && !name.equals(ROOT)
            && users.all().size() < USERS_MAX,
        "invalid user name or too many users: a name has 1 to 128 characters without spaces, and root is configured at server startup");
    BsonDocument stored =
        isNew ? Values.document("db", database) : Values.copy(require(name).stored());
    if (isNew || command.has("pwd")) {
      stored.put("keys", Scram.keys(command.text("pwd")));
    }
    if (isNew || command.has("roles")) {
      stored.put(
          "roles",
          Values.of(
              command.array("roles").stream()
                  .map(
                      role ->
                          role.isString() ? Values.document("role", role, "db", database) : role)
                  .toList()));
    }
    users.put(name, stored);
    open = false;
  }

  private User require(String name) {
    return Optional.ofNullable(users.all().get(name))
        .orElseThrow(
            () ->
                Code.USER_NOT_FOUND.of(
                    "user " + name + " not found among the users created with createUser"));
  }

  public synchronized void drop(String name) {
    users.refresh();
    require(name);
    users.put(name, null);
  }

  /// Returns all users in the format of `usersInfo`.
  public List<BsonDocument> all() {
    users.refresh();
    Map<String, User> all = new TreeMap<>(users.all());
    all.compute(ROOT, (_, _) -> root);
    return all.entrySet().stream()
        .map(
            user ->
                Values.document(
                    "user",
                    user.getKey(),
                    "db",
                    user.getValue().stored().get("db"),
                    "roles",
                    user.getValue().stored().get("roles")))
        .toList();
  }
}
