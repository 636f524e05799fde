package dev.pinfold.documents.query;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.documents.value.Packed;
import dev.pinfold.documents.value.PackedBuffer;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Serializes queries for sending to a shard. Prepared transactions store this format, so codes are
/// never reused.
public final class QueryCodec {
  private static final int AND = 1;
  private static final int OR = 2;
  private static final int NOT = 3;
  private static final int COMPARE = 4;
  private static final int IN = 5;
  private static final int EXISTS = 6;
  private static final int PREFIX = 7;
  private static final int CONTAINS = 8;
  private static final int REGEX = 9;
  private static final int REMAINDER = 10;
  private static final int TYPE = 11;
  private static final int SIZE = 12;
  private static final int ELEMENT = 13;
  private static final int EXPRESSION = 14;

  private QueryCodec() {}

  public static byte[] encode(Query query) {
    Writer out =
        new Writer()
            .filter(query.filter())
            .number(query.limit())
            .text(Objects.requireNonNullElse(query.pageToken(), ""))
            .number(query.pageToken() == null ? 0 : 1);
    return out.list(
            query.sort().fields(),
            field -> out.path(field.path()).number(field.descending() ? 1 : 0))
        .bytes
        .toBytes();
  }

  public static Query decode(byte[] bytes) {
    Reader in = new Reader(bytes);
    Filter filter = in.filter();
    int limit = in.number();
    String token = in.text();
    boolean hasToken = in.number() == 1;
    return new Query(
        filter,
        new Sort(in.list(() -> new Sort.Field(in.path(), in.number() == 1))),
        limit,
        hasToken ? token : null);
  }

  private static final class Writer {
    private final PackedBuffer bytes = new PackedBuffer(64);

    Writer filter(Filter filter) {
      return switch (filter) {
        case Filter.And and -> number(AND).list(and.parts(), this::filter);
        case Filter.Or or -> number(OR).list(or.parts(), this::filter);
        case Filter.Not not -> number(NOT).filter(not.part());
        case Filter.Compare compare ->
            number(COMPARE)
                .path(compare.path())
                .text(compare.comparison().name())
                .literal(compare.literal());
        case Filter.In in -> number(IN).path(in.path()).list(in.literals(), this::literal);
        case Filter.Exists exists -> number(EXISTS).path(exists.path());
        case Filter.Prefix prefix -> number(PREFIX).path(prefix.path()).text(prefix.prefix());
        case Filter.Contains contains ->
            number(CONTAINS).path(contains.path()).text(contains.text());
        case Filter.Regex regex ->
            number(REGEX).path(regex.path()).text(regex.pattern().toString());
        case Filter.Remainder rest ->
            number(REMAINDER)
                .path(rest.path())
                .text(Long.toString(rest.divisor()))
                .text(Long.toString(rest.remainder()));
        case Filter.TypeIs type ->
            number(TYPE)
                .path(type.path())
                .list(List.copyOf(type.types()), each -> number(each.code()));
        case Filter.Size size -> number(SIZE).path(size.path()).number(size.size());
        case Filter.ElementMatch match -> number(ELEMENT).path(match.path()).filter(match.part());
        case Filter.Expression expression ->
            number(EXPRESSION)
                .operand(expression.left())
                .text(expression.comparison().name())
                .operand(expression.right());
      };
    }

    Writer operand(Operand operand) {
      return switch (operand) {
        case Operand.At at -> number(0).path(at.path());
        case Operand.Constant constant -> number(1).literal(constant.literal());
      };
    }

    <T> Writer list(List<T> all, Consumer<T> each) {
      number(all.size());
      all.forEach(each);
      return this;
    }

    Writer literal(Literal literal) {
      return block(literal.portable());
    }

    Writer path(Path path) {
      return text(path.toString());
    }

    Writer text(String text) {
      return block(text.getBytes(UTF_8));
    }

    Writer block(byte[] block) {
      bytes.putVarint(block.length).putBytes(block);
      return this;
    }

    Writer number(int number) {
      bytes.putVarint(number);
      return this;
    }
  }

  private static final class Reader {
    private final byte[] bytes;
    private int at;

    Reader(byte[] bytes) {
      this.bytes = bytes;
    }

    Filter filter() {
      int code = number();
      return switch (code) {
        case AND -> new Filter.And(list(this::filter));
        case OR -> new Filter.Or(list(this::filter));
        case NOT -> new Filter.Not(filter());
        case COMPARE -> new Filter.Compare(path(), Filter.Comparison.valueOf(text()), literal());
        case IN -> new Filter.In(path(), list(this::literal));
        case EXISTS -> new Filter.Exists(path());
        case PREFIX -> new Filter.Prefix(path(), text());
        case CONTAINS -> new Filter.Contains(path(), text());
        case REGEX -> new Filter.Regex(path(), TextPattern.of(text()));
        case REMAINDER ->
            new Filter.Remainder(path(), Long.parseLong(text()), Long.parseLong(text()));
        case TYPE ->
            new Filter.TypeIs(path(), new LinkedHashSet<>(list(() -> ValueType.of(number()))));
        case SIZE -> new Filter.Size(path(), number());
        case ELEMENT -> new Filter.ElementMatch(path(), filter());
        case EXPRESSION ->
            new Filter.Expression(operand(), Filter.Comparison.valueOf(text()), operand());
        default ->
            throw FilterParser.wrong(
                "unknown condition kind " + code + ", probably sent by a newer version of Pinfold");
      };
    }

    Operand operand() {
      return number() == 0 ? new Operand.At(path()) : new Operand.Constant(literal());
    }

    <T> List<T> list(Supplier<T> each) {
      List<T> all = new ArrayList<>();
      for (int left = number(); left > 0; left--) {
        all.add(each.get());
      }
      return all;
    }

    Literal literal() {
      return Literal.of(block());
    }

    Path path() {
      return Path.parse(text());
    }

    String text() {
      return new String(block(), UTF_8);
    }

    byte[] block() {
      int length = number();
      at += length;
      return Arrays.copyOfRange(bytes, at - length, at);
    }

    int number() {
      int number = Packed.varint(bytes, at);
      at = Packed.skipVarint(bytes, at);
      return number;
    }
  }
}
