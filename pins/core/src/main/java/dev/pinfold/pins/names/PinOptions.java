package dev.pinfold.pins.names;

import com.fasterxml.jackson.databind.util.StdConverter;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.Priority;
import java.util.List;
import java.util.Map;

/// The part of a [PinSpec] that a tracked name stores.
record PinOptions(
    String name,
    int replicationMin,
    int replicationMax,
    Priority priority,
    Map<String, String> metadata,
    List<String> origins,
    List<String> userAllocations,
    List<String> tags) {

  static final class FromSpec extends StdConverter<PinSpec, PinOptions> {
    @Override
    public PinOptions convert(PinSpec spec) {
      return new PinOptions(
          spec.name(),
          spec.replicationMin(),
          spec.replicationMax(),
          spec.priority(),
          spec.metadata(),
          spec.origins(),
          spec.userAllocations(),
          List.copyOf(spec.tags()));
    }
  }

  static final class ToSpec extends StdConverter<PinOptions, PinSpec> {
    @Override
    public PinSpec convert(PinOptions options) {
      return new PinSpec.Builder()
          .name(options.name)
          .replication(options.replicationMin, options.replicationMax)
          .priority(options.priority)
          .metadata(options.metadata)
          .origins(options.origins)
          .userAllocations(options.userAllocations)
          .tags(options.tags)
          .build();
    }
  }
}
