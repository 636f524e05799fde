package dev.pinfold.pins.state;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.std.StdDelegatingDeserializer;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdDelegatingSerializer;
import com.fasterxml.jackson.databind.ser.std.StdScalarSerializer;
import com.fasterxml.jackson.databind.util.StdConverter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.model.Requests;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Serializes [state lines][StateLine] and the orders of jobs as JSON. The field names are the
/// names of the record components, so renaming a component changes the stored format.
public final class StateJson {

  public static final JsonMapper MAPPER = mapper();

  /// A placement with its evidence as an [EvidenceNote].
  private record StoredPlacement(
      PlacementStatus status,
      long epoch,
      int attempts,
      String error,
      Instant assigned,
      Instant observed,
      @Nullable Instant due) {}

  private static final class Encoder extends StdConverter<Placement, StoredPlacement> {
    @Override
    public StoredPlacement convert(Placement value) {
      return new StoredPlacement(
          value.status(),
          value.epoch(),
          value.attempts(),
          EvidenceNote.write(value),
          value.assigned(),
          value.observed(),
          value.due());
    }
  }

  private static final class Decoder extends StdConverter<StoredPlacement, Placement> {
    @Override
    public Placement convert(StoredPlacement value) {
      return EvidenceNote.read(
          new Placement(
              value.status,
              value.epoch,
              value.attempts,
              value.error,
              value.assigned,
              value.observed,
              value.due));
    }
  }

  /// A pin with all its requests, whose labels are [notes][PlacementNotes#storedSpec].
  private record StoredPin(
      Cid cid,
      PinSpec spec,
      Instant created,
      @Nullable RequestId lead,
      List<StoredRef> requests,
      List<String> allocations,
      SortedMap<String, Placement> placements,
      PinStatus status,
      long size,
      @Nullable Long rootSize,
      Instant updated,
      long version) {}

  /// @param state the [state code][RequestRef#stateCode]; null for 0
  private record StoredRef(
      RequestId id,
      boolean keyed,
      PinMode mode,
      int replicationMin,
      int replicationMax,
      @Nullable Integer state) {
    static StoredRef of(RequestRef ref) {
      return new StoredRef(
          ref.id(),
          ref.keyed(),
          ref.mode(),
          ref.replicationMin(),
          ref.replicationMax(),
          ref.stateCode() == 0 ? null : ref.stateCode());
    }

    RequestRef decode() {
      return new RequestRef(id, keyed, mode, replicationMin, replicationMax)
          .withStateCode(state == null ? 0 : state);
    }
  }

  private static final class PinEncoder extends StdConverter<Pin, StoredPin> {
    @Override
    public StoredPin convert(Pin pin) {
      return new StoredPin(
          pin.cid(),
          PlacementNotes.storedSpec(pin, pin.requests()),
          pin.created(),
          pin.lead(),
          pin.requests().stream().map(StoredRef::of).toList(),
          pin.allocations(),
          pin.placements(),
          pin.status(),
          pin.size(),
          pin.rootSize() == 0 ? null : pin.rootSize(),
          pin.updated(),
          pin.version());
    }
  }

  private static final class PinDecoder extends StdConverter<StoredPin, Pin> {
    @Override
    public Pin convert(StoredPin pin) {
      return PlacementNotes.fromStored(
          new Pin(
              pin.cid,
              pin.spec,
              pin.created,
              pin.lead,
              Requests.of(pin.requests.stream().map(StoredRef::decode).toList()),
              pin.allocations,
              pin.placements,
              pin.status,
              pin.size,
              pin.rootSize == null ? 0 : pin.rootSize,
              pin.updated,
              pin.version));
    }
  }

  private StateJson() {}

  public static byte[] write(Object record) {
    try {
      return MAPPER.writeValueAsBytes(record);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static <T> T read(byte[] json, Class<T> type) {
    try {
      return MAPPER.readValue(json, type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static JsonMapper mapper() {
    SimpleModule texts = new SimpleModule();
    text(texts, Cid.class, Cid::parse);
    text(texts, Instant.class, Instant::parse);
    text(texts, RequestId.class, text -> RequestId.parse(text).orElseThrow());
    return JsonMapper.builder()
        .addModule(texts)
        .addModule(
            new SimpleModule("pins")
                .addSerializer(Pin.class, new StdDelegatingSerializer(new PinEncoder()))
                .addDeserializer(Pin.class, new StdDelegatingDeserializer<>(new PinDecoder()))
                .addSerializer(Placement.class, new StdDelegatingSerializer(new Encoder()))
                .addDeserializer(Placement.class, new StdDelegatingDeserializer<>(new Decoder())))
        .visibility(PropertyAccessor.GETTER, Visibility.NONE)
        .visibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
        .visibility(PropertyAccessor.FIELD, Visibility.ANY)
        .defaultPropertyInclusion(
            JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
        // What this version does not know may mean something.
        .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .build();
  }

  private static <T> void text(SimpleModule module, Class<T> type, Function<String, T> parse) {
    module.addSerializer(
        type,
        new StdScalarSerializer<>(type) {
          @Override
          public void serialize(T value, JsonGenerator out, SerializerProvider provider)
              throws IOException {
            out.writeString(value.toString());
          }
        });
    module.addDeserializer(
        type,
        new StdScalarDeserializer<>(type) {
          @Override
          public T deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return parse.apply(in.getText());
          }
        });
  }
}
