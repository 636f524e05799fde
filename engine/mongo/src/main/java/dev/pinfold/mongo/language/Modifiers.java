package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.bson.BsonArray;
import org.bson.BsonDateTime;
import org.bson.BsonNumber;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;

/// Compiles update operators into functions from the old value at a path to the new one. Either
/// value may be missing.
record Modifiers(Context context) {
  UnaryOperator<BsonValue> compile(String operator, BsonValue given) {
    return switch (operator) {
      case "$set", "$setOnInsert" -> _ -> given;
      case "$unset", "$rename" -> _ -> Values.MISSING;
      case "$inc" ->
          arithmetic(given, (old, by) -> Values.isMissing(old) ? by : Numbers.add(old, by));
      case "$mul" ->
          arithmetic(
              given, (old, by) -> Numbers.multiply(Values.isMissing(old) ? Numbers.ZERO : old, by));
      case "$min" ->
          old -> Values.isMissing(old) || context.collation().compare(given, old) < 0 ? given : old;
      case "$max" ->
          old -> Values.isMissing(old) || context.collation().compare(given, old) > 0 ? given : old;
      case "$currentDate" -> now(given);
      case "$push" -> push(each(operator, given, "$each $position $slice $sort"));
      case "$addToSet" -> addToSet(each(operator, given, "$each").array("$each"));
      case "$pull" -> {
        Code.BAD_VALUE.unless(
            !Values.isOperator(given) || !given.asDocument().getFirstKey().equals("$not"),
            "the condition of $pull must not begin with $not");
        yield without(
            new Filters(context).element(given, given.isDocument() || given.isRegularExpression()));
      }
      case "$pullAll" -> without(context.collation().set(given.asArray())::contains);
      case "$pop" -> pop(Numbers.whole(given));
      default -> throw Code.FAILED_TO_PARSE.of("unsupported update operator: " + operator);
    };
  }

  private static UnaryOperator<BsonValue> arithmetic(
      BsonValue given, BinaryOperator<BsonValue> operation) {
    Code.TYPE_MISMATCH.unless(given instanceof BsonNumber, "$inc and $mul require numbers");
    return old -> {
      BsonValue result = operation.apply(old, given);
      Code.BAD_VALUE.unless(
          !result.isDouble() || old.isDouble() || given.isDouble(),
          "the result is too large for a long");
      // An equal result of the same type is no change, even if it has other digits or a sign.
      return result.getBsonType() == old.getBsonType() && Collation.SIMPLE.compare(result, old) == 0
          ? old
          : result;
    };
  }

  private UnaryOperator<BsonValue> now(BsonValue given) {
    String type =
        given.isBoolean() ? "date" : Fields.of("$currentDate", given, "$type").text("$type");
    Code.BAD_VALUE.unless(
        type.matches("date|timestamp"), "the $type of $currentDate must be date or timestamp");
    long millis = context.variable("NOW").value.asDateTime().getValue();
    return _ ->
        type.equals("date")
            ? new BsonDateTime(millis)
            : new BsonTimestamp((int) (millis / 1_000), 1 + (int) (millis % 1_000));
  }

  private static Fields each(String operator, BsonValue given, String known) {
    return Fields.of(
        operator,
        given.isDocument() && given.asDocument().containsKey("$each")
            ? given
            : Values.document("$each", List.of(given)),
        known);
  }

  private static List<BsonValue> elements(BsonValue old) {
    Code.BAD_VALUE.unless(
        old.isArray() || Values.isMissing(old),
        "expected an array, but found a value of type " + Values.typeName(old.getBsonType()));
    List<BsonValue> elements = old.isArray() ? old.asArray() : List.of();
    Operation.progress((long) Operation.STEP * elements.size());
    return new ArrayList<>(elements);
  }

  private UnaryOperator<BsonValue> push(Fields given) {
    Comparator<BsonValue> order =
        given.has("$sort") ? Sorting.ofElements(given.value("$sort"), context) : (_, _) -> 0;
    long position =
        given.has("$position") ? Numbers.whole(given.value("$position")) : Integer.MAX_VALUE;
    return old -> {
      List<BsonValue> elements = elements(old);
      elements.addAll(
          Math.clamp(position < 0 ? elements.size() + position : position, 0, elements.size()),
          given.array("$each"));
      elements.sort(order);
      return given.has("$slice")
          ? ArrayFunctions.slice(elements, List.of(given.value("$slice")))
          : new BsonArray(elements);
    };
  }

  private UnaryOperator<BsonValue> addToSet(BsonArray given) {
    return old -> {
      List<BsonValue> elements = elements(old);
      given.stream().filter(context.collation().set(elements)::add).forEachOrdered(elements::add);
      return new BsonArray(elements);
    };
  }

  private static UnaryOperator<BsonValue> without(Predicate<BsonValue> goes) {
    return old ->
        Values.isMissing(old)
            ? old
            : new BsonArray(elements(old).stream().filter(goes.negate()).toList());
  }

  private static UnaryOperator<BsonValue> pop(long end) {
    Code.FAILED_TO_PARSE.unless(Math.abs(end) == 1, "$pop requires 1 or -1");
    return old ->
        Values.isMissing(old) || old.asArray().isEmpty()
            ? old
            : ArrayFunctions.slice(
                old.asArray(), List.of(Values.of(end * (old.asArray().size() - 1))));
  }
}
