package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Values;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// One operator on one path that every match of a filter must satisfy.
///
/// The positional operator and upserts depend on the form into which MongoDB rewrites a filter, so
/// this class applies the same rewrites.
public record Conjunct(String path, String operator, BsonValue operand) {
  List<String> names() {
    return Values.path(path);
  }

  /// Returns the distinct conjuncts of a valid filter, except for `$nor`, `$expr` and true
  /// alternatives.
  ///
  /// @param absorbs whether `A or (A and B)` counts as `A`, and `(A or B) and not A` as `B and not
  ///     A`, which they do not for upserts
  public static List<Conjunct> of(BsonValue filter, Collation collation, boolean absorbs) {
    return withDuplicates(filter, collation, absorbs).distinct().toList();
  }

  static Stream<Conjunct> withDuplicates(BsonValue filter, Collation collation, boolean absorbs) {
    Set<Conjunct> required = absorbs ? literals(filter, collation) : Set.of();
    return Filters.conjuncts(filter)
        .flatMap(
            member ->
                member.getKey().equals("$or")
                    ? ofAlternatives(
                        absorbs
                            ? possible(member.getValue().asArray(), required, collation)
                            : member.getValue().asArray(),
                        collation,
                        absorbs)
                    : member.getKey().startsWith("$")
                        ? Stream.empty()
                        : ofPath(member.getKey(), member.getValue(), collation));
  }

  /// Returns the conjuncts of a filter outside `$or`, with a `$nor` of one equality as `$ne`.
  private static Set<Conjunct> literals(BsonValue filter, Collation collation) {
    return Filters.conjuncts(filter)
        .flatMap(
            member ->
                member.getKey().equals("$nor")
                    ? member.getValue().asArray().stream()
                        .filter(branch -> Filters.conjuncts(branch).count() == 1)
                        .map(branch -> literals(branch, collation))
                        .filter(branch -> branch.size() == 1)
                        .flatMap(branch -> branch.iterator().next().negation())
                    : member.getKey().startsWith("$")
                        ? Stream.empty()
                        : ofPath(member.getKey(), member.getValue(), collation))
        .collect(Collectors.toSet());
  }

  private Stream<Conjunct> negation() {
    return switch (operator) {
      case "$eq" -> Stream.of(new Conjunct(path, "$ne", operand));
      case "$ne" -> Stream.of(new Conjunct(path, "$eq", operand));
      default -> Stream.empty();
    };
  }

  /// Returns the branches of an `$or` that contradict neither themselves nor the other conjuncts,
  /// or all of them if there is no such branch.
  private static List<BsonValue> possible(
      List<BsonValue> branches, Set<Conjunct> required, Collation collation) {
    List<BsonValue> possible =
        branches.stream()
            .filter(
                branch -> {
                  Set<Conjunct> own = literals(branch, collation);
                  return own.stream()
                      .flatMap(Conjunct::negation)
                      .noneMatch(other -> own.contains(other) || required.contains(other));
                })
            .toList();
    return possible.isEmpty() ? branches : possible;
  }

  private static Stream<Conjunct> ofPath(String path, BsonValue given, Collation collation) {
    if (!Values.isOperator(given)) {
      return Stream.of(new Conjunct(path, given.isRegularExpression() ? "$regex" : "$eq", given));
    }
    BsonDocument operators = given.asDocument();
    return operators.entrySet().stream()
        .flatMap(
            each ->
                switch (each.getKey()) {
                  case "$options" -> Stream.empty();
                  case "$regex" ->
                      Stream.of(
                          new Conjunct(
                              path,
                              "$regex",
                              Filters.withOptions(
                                  each.getValue(), operators.get("$options", Values.MISSING))));
                  case "$all" ->
                      each.getValue().asArray().stream()
                          .flatMap(one -> ofPath(path, one, collation));
                  case "$in" -> among(path, each.getValue().asArray(), collation);
                  default -> Stream.of(new Conjunct(path, each.getKey(), each.getValue()));
                });
  }

  private static Stream<Conjunct> among(String path, List<BsonValue> values, Collation collation) {
    return collation.set(values).size() == 1
        ? ofPath(path, values.getFirst(), collation)
        : Stream.of(new Conjunct(path, "$in", Values.of(values)));
  }

  /// Unwraps an `$or` of one branch, and turns equalities on one path into `$in`.
  private static Stream<Conjunct> ofAlternatives(
      List<BsonValue> branches, Collation collation, boolean absorbs) {
    List<List<Conjunct>> all =
        branches.stream().map(branch -> of(branch, collation, absorbs)).toList();
    if (all.stream()
            .allMatch(
                branch ->
                    branch.size() == 1
                        && Set.of("$eq", "$regex").contains(branch.getFirst().operator())
                        && branch.getFirst().path().equals(all.getFirst().getFirst().path()))
        && branches.stream().allMatch(branch -> Filters.conjuncts(branch).count() == 1)
        && branches.size() > 1) {
      return among(
          all.getFirst().getFirst().path(),
          all.stream().map(branch -> branch.getFirst().operand()).toList(),
          collation);
    }
    List<Conjunct> shortest = Collections.min(all, Comparator.comparingInt(List::size));
    return branches.size() == 1
            || (absorbs
                && all.stream().allMatch(branch -> Set.copyOf(branch).containsAll(shortest)))
        ? shortest.stream()
        : Stream.empty();
  }
}
