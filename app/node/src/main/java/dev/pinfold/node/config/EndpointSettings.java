package dev.pinfold.node.config;

import dev.pinfold.node.config.value.ListenAddress;
import dev.pinfold.node.config.value.Setting;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The listener keys that every API has.
/// @param api the configuration section that contains them
/// @param plaintext null for a listener that always needs TLS beyond loopback
record EndpointSettings(
    String api,
    Setting<Boolean> enabled,
    Setting<ListenAddress> listen,
    Setting<@Nullable Path> certificate,
    Setting<@Nullable Path> key,
    @Nullable Setting<Boolean> plaintext) {}
