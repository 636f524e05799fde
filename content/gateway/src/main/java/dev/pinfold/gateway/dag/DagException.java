package dev.pinfold.gateway.dag;

import dev.pinfold.model.Cid;

/// Reports intact blocks that cannot be read in the requested way. A retry has the same result.
public final class DagException extends RuntimeException {

  private static final long serialVersionUID = 1;

  /// Whether the content is valid, but uses a feature that is not implemented.
  public final boolean unsupported;

  private DagException(String message, boolean unsupported) {
    super(message, null, false, false);
    this.unsupported = unsupported;
  }

  static DagException malformed(Cid cid, String reason) {
    return new DagException("the block " + cid + " is malformed: " + reason, false);
  }

  static DagException malformed(Cid cid, Exception cause) {
    return malformed(cid, String.valueOf(cause.getMessage()).lines().findFirst().orElse(""));
  }

  static DagException unsupported(Cid cid, String reason) {
    return new DagException("the block " + cid + " is not supported: " + reason, true);
  }
}
