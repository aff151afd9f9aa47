package dev.ottla;

import org.jspecify.annotations.Nullable;

/** A failed start or a failed call. Check {@link #code()}, because messages may change. */
public final class OttlaException extends RuntimeException {
  static final String START_FAILED = "OTTLA_START_FAILED";

  private static final long serialVersionUID = 1L;

  private final String code;
  private final String kafkaError;

  OttlaException(String code, String message) {
    this(code, message, null, null);
  }

  OttlaException(String code, String message, Throwable cause) {
    this(code, message, null, cause);
  }

  OttlaException(String code, String message, String kafkaError, Throwable cause) {
    super(message, cause);
    this.code = code;
    this.kafkaError = kafkaError;
  }

  /** Returns a stable code, such as {@code OTTLA_NOT_FOUND}. */
  public String code() {
    return code;
  }

  /** Returns the name of the Kafka error behind the failure, such as {@code MESSAGE_TOO_LARGE}, or null. */
  public @Nullable String kafkaError() {
    return kafkaError;
  }
}
