package dev.pinfold.http;

import org.jspecify.annotations.Nullable;

/// A completed request.
/// @param api the API's name
/// @param method the method as sent
/// @param route the route pattern, or "" if no route matched; safe to use as a metric label
/// @param rawPath the path as sent
/// @param status the response status, or 499 if the client disconnected early
/// @param nanos the time from the request headers to the last response byte
/// @param bytesSent the length of the response body
/// @param owner the caller, or null if unauthenticated
/// @param requestId the request's ID in the log
/// @param remoteAddress the client's address and port
public record Handled(
    String api,
    String method,
    String route,
    String rawPath,
    int status,
    long nanos,
    long bytesSent,
    @Nullable String owner,
    String requestId,
    String remoteAddress) {}
