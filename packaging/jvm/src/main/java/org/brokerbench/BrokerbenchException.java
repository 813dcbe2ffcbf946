package org.brokerbench;

/**
 * The cluster could not start, has exited, or rejected a call. A wait that times out throws an {@link AssertionError} instead.
 */
public final class BrokerbenchException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  BrokerbenchException(String message) {
    super(message);
  }

  BrokerbenchException(String message, Throwable cause) {
    super(message, cause);
  }
}
