package dev.pinfold.content.http;

/// The HTTP status codes that the callers of this client distinguish.
public final class HttpStatus {

  public static final int OK = 200;
  public static final int NO_CONTENT = 204;
  public static final int BAD_REQUEST = 400;
  public static final int FORBIDDEN = 403;
  public static final int NOT_FOUND = 404;
  public static final int CONFLICT = 409;
  public static final int TOO_LARGE = 413;
  public static final int UNPROCESSABLE = 422;
  public static final int TOO_MANY = 429;
  public static final int SERVER_ERROR = 500;

  private HttpStatus() {}
}
