package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// The environment in which filters and expressions are compiled and run. For use by one thread at
/// a time.
///
/// @param variables the variables of the innermost scope; operators such as `$map` set theirs while
/// they run
/// @param outer the enclosing scope, or null
public record Context(
    Collation collation,
    Map<String, Variable> variables,
    @Nullable Context outer,
    MemoryBudget memory) {

  /// The mutable value of a variable.
  public static final class Variable {
    BsonValue value = Values.MISSING;
  }

  /// Returns a context with `$$NOW`, `$$REMOVE` and the variables of a command's `let`.
  public static Context of(
      Collation collation, BsonDocument let, Instant now, MemoryBudget memory) {
    Context context =
        new Context(
            collation, Map.of("NOW", new Variable(), "REMOVE", new Variable()), null, memory);
    context.set("NOW", Values.of(now));
    return let.isEmpty() ? context : context.binding(let, new BsonDocument());
  }

  /// Returns a context with additional, unset variables.
  Context with(Iterable<String> names) {
    Map<String, Variable> more = new HashMap<>();
    names.forEach(name -> more.put(name, new Variable()));
    return new Context(collation, more, this, memory);
  }

  /// Returns a context with additional variables, set by evaluating expressions on a document.
  Context binding(BsonDocument let, BsonDocument document) {
    Context inner = with(let.keySet());
    let.forEach((name, given) -> inner.set(name, Expressions.nested(given, this).of(document)));
    return inner;
  }

  Variable variable(String name) {
    Variable variable = variables.get(name);
    if (variable != null) {
      return variable;
    }
    if (outer == null) {
      throw Code.FAILED_TO_PARSE.of("undefined variable: " + name);
    }
    return outer.variable(name);
  }

  void set(String name, BsonValue value) {
    Operation.progress(Operation.STEP);
    variable(name).value = value;
  }
}
