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

/// The users of a server: `root`, whose password it is started with, and those of `createUser`. A
/// name is the same in all databases.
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

  /// @param password of root; null if there is no such user
  public Users(Database database, @Nullable String password) {
    this.users = new KnownRecords<>(database, "users", Users::user);
    this.open = true;
    if (password != null) {
      setRoot(password);
    }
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
                    "Pinfold has the roles read, readWrite, dbOwner, readAnyDatabase, readWriteAnyDatabase and root");
          };
      boolean ofAll = role.text("role").matches("root|.*AnyDatabase");
      Code.ROLE_NOT_FOUND.unless(
          !ofAll || role.text("db").equals("admin"), "a role for all databases is one of admin");
      rights.merge(
          ofAll ? Account.ANY : Namespace.checked(role.text("db"), ROOT).database(),
          right,
          BinaryOperator.maxBy(Comparator.naturalOrder()));
    }
    return new User(stored, new Account(name, rights, null));
  }

  /// Whether it has had no user since its start, so that nobody is asked who she is.
  public boolean isOpen() {
    if (open && !users.all().isEmpty()) {
      open = false;
    }
    return open;
  }

  /// Those of a user; for any other name, keys that look alike and match no password.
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

  /// A user's account, as long as she has these keys.
  @Nullable Account account(String name, BsonDocument keys) {
    User user = find(name);
    return user != null && keys.equals(user.stored().get("keys")) ? user.account() : null;
  }

  /// Creates or changes a user by the `pwd` and `roles` of a command.
  public synchronized void put(String name, String database, Fields command, boolean isNew) {
    users.refresh();
    Code.USER_EXISTS.unless(!isNew || find(name) == null, "there is a user " + name);
    Code.BAD_VALUE.unless(
        name.matches("[^\\s\\p{Cntrl}]{1,128}")
            && !name.equals(ROOT)
            && users.all().size() < USERS_MAX,
        "this is no name for a user; root has the password that the server is started with");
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
        .orElseThrow(() -> Code.USER_NOT_FOUND.of("no user " + name + " was created"));
  }

  public synchronized void drop(String name) {
    users.refresh();
    require(name);
    users.put(name, null);
  }

  /// As `usersInfo` has them.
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
