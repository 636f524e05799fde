package dev.pinfold.pins.names;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import dev.pinfold.base.Sha256;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.records.AsText;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;

/// An owner's order to keep the content of an IPNS or DNSLink name pinned.
///
/// The ID consists of the owner's number and a hash of the path, so an owner tracks a path only
/// once. The IDs of the versions' requests contain the same hash, and thus lead back to the name.
///
/// @param refresh whether the owner has asked for an attempt that has not finished yet
public record TrackedName(
    int owner,
    NamePath path,
    @AsText Instant created,
    @JsonUnwrapped Settings settings,
    Removal removal,
    boolean refresh,
    @JsonUnwrapped Resolution resolution,
    @JsonUnwrapped Versions versions) {

  /// The settings that the owner can change.
  ///
  /// @param keep the number of complete versions to keep, including the current one
  /// @param spec the options of each new version's request
  public record Settings(
      @JsonProperty("interval_millis") Duration interval,
      int keep,
      @JsonProperty("pin")
          @JsonSerialize(converter = PinOptions.FromSpec.class)
          @JsonDeserialize(converter = PinOptions.ToSpec.class)
          PinSpec spec) {}

  /// The owner's decision to stop tracking. The names are stored.
  public enum Removal {
    NONE,
    KEEP_PINS,
    UNPIN
  }

  public String id() {
    return idOf(requestId(0));
  }

  /// Returns the ID of the name to which a request belongs, if it belongs to any.
  public static String idOf(RequestId request) {
    long high = request.uuid().getMostSignificantBits() & 0xFFF;
    long low = request.uuid().getLeastSignificantBits() & 0x3FFF_FFFF;
    return prefixOf(request.owner()) + HexFormat.of().toHexDigits(high << 30 | low).substring(4);
  }

  /// Returns the start of the IDs of an owner's names.
  public static String prefixOf(int owner) {
    return HexFormat.of().toHexDigits(owner);
  }

  /// Returns the ID for a version that is requested at a time.
  public RequestId requestId(long millis) {
    return RequestId.of(millis, owner, ByteBuffer.wrap(Sha256.of(path.toString())).getLong());
  }

  public TrackedName with(Settings next) {
    return new TrackedName(owner, path, created, next, removal, refresh, resolution, versions);
  }

  public TrackedName with(Removal next) {
    return new TrackedName(owner, path, created, settings, next, refresh, resolution, versions);
  }

  public TrackedName with(Resolution next) {
    return new TrackedName(owner, path, created, settings, removal, refresh, next, versions);
  }

  public TrackedName with(Versions next) {
    return new TrackedName(owner, path, created, settings, removal, refresh, resolution, next);
  }

  public TrackedName withRefresh(boolean next) {
    return new TrackedName(owner, path, created, settings, removal, next, resolution, versions);
  }
}
