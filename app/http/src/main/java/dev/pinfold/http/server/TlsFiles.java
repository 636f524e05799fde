package dev.pinfold.http.server;

import java.nio.file.Path;

/// The PEM files of a listener's certificate. They are reloaded when they change.
/// @param certificateChain the server's certificate, followed by its chain
/// @param privateKey an unencrypted key in PKCS #8, PKCS #1 or SEC 1 format
public record TlsFiles(Path certificateChain, Path privateKey) {}
