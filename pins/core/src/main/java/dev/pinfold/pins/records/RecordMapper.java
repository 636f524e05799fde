package dev.pinfold.pins.records;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.EnumFeature;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.AccessorNamingStrategy;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.DefaultAccessorNamingStrategy;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import dev.pinfold.base.access.TokenLimits;
import dev.pinfold.model.Cid;
import dev.pinfold.model.RequestId;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Collection;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Configures the Jackson mapper of all registry records. [RecordTable] describes the mapping.
final class RecordMapper {

  static final JsonMapper JSON =
      JsonMapper.builder()
          .annotationIntrospector(new Components())
          .accessorNaming(new ComponentAccessors())
          .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
          .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
          .enable(EnumFeature.WRITE_ENUMS_TO_LOWERCASE)
          .addModule(scalars())
          .build();

  private RecordMapper() {}

  private static SimpleModule scalars() {
    SimpleModule module = new SimpleModule();
    add(module, Instant.class, Instant::toEpochMilli, RecordMapper::time, Instant.EPOCH);
    add(
        module,
        Duration.class,
        Duration::toMillis,
        json -> Duration.ofMillis(json.getLongValue()),
        Duration.ZERO);
    add(module, Cid.class, Cid::toString, json -> Cid.parse(json.getText()), null);
    add(
        module,
        RequestId.class,
        RequestId::toString,
        json -> RequestId.parse(json.getText()).orElseThrow(),
        null);
    add(
        module,
        TokenLimits.class,
        TokenLimits::suffix,
        json -> TokenLimits.of(json.getText()),
        TokenLimits.of(null));
    add(
        module,
        LocalDate.class,
        LocalDate::toString,
        json -> LocalDate.parse(json.getText()),
        null);
    return module;
  }

  private static Instant time(JsonParser json) throws IOException {
    return json.currentToken().isNumeric()
        ? Instant.ofEpochMilli(json.getLongValue())
        : Instant.parse(json.getText());
  }

  private interface Parser<V> {
    V parse(JsonParser json) throws IOException;
  }

  private static <V> void add(
      SimpleModule module,
      Class<V> type,
      Function<V, Object> format,
      Parser<V> parser,
      @Nullable V empty) {
    module.addSerializer(
        type,
        new JsonSerializer<V>() {
          @Override
          public void serialize(V value, JsonGenerator json, SerializerProvider provider)
              throws IOException {
            provider.defaultSerializeValue(format.apply(value), json);
          }
        });
    module.addDeserializer(
        type,
        new JsonDeserializer<V>() {
          @Override
          public V deserialize(JsonParser json, DeserializationContext context) throws IOException {
            return parser.parse(json);
          }

          @Override
          public @Nullable Object getEmptyValue(DeserializationContext context) {
            return empty;
          }
        });
  }

  /// Maps only the components of a record, and no derived getter such as `isExpired()`.
  private static final class ComponentAccessors extends DefaultAccessorNamingStrategy.Provider {
    private static final long serialVersionUID = 1;

    @Override
    public AccessorNamingStrategy forRecord(MapperConfig<?> config, AnnotatedClass type) {
      return new DefaultAccessorNamingStrategy.RecordNaming(config, type) {
        @Override
        public @Nullable String findNameForRegularGetter(AnnotatedMethod method, String name) {
          return _fieldNames.contains(name) ? name : null;
        }

        @Override
        public @Nullable String findNameForIsGetter(AnnotatedMethod method, String name) {
          return null;
        }
      };
    }
  }

  /// Reads null only into the components that are [Nullable].
  private static final class Components extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1;

    @Override
    public JsonSetter.Value findSetterInfo(Annotated annotated) {
      if (!(annotated instanceof AnnotatedParameter parameter)
          || !parameter.getDeclaringClass().isRecord()) {
        return super.findSetterInfo(annotated);
      }
      RecordComponent component =
          parameter.getDeclaringClass().getRecordComponents()[parameter.getIndex()];
      Class<?> type = component.getType();
      if (type.isPrimitive() || component.getAnnotatedType().isAnnotationPresent(Nullable.class)) {
        return JsonSetter.Value.empty();
      }
      boolean hasEmptyValue =
          type == String.class
              || type == Instant.class
              || type == Duration.class
              || type == TokenLimits.class
              || Collection.class.isAssignableFrom(type)
              || Map.class.isAssignableFrom(type);
      return JsonSetter.Value.forValueNulls(hasEmptyValue ? Nulls.AS_EMPTY : Nulls.FAIL);
    }
  }
}
