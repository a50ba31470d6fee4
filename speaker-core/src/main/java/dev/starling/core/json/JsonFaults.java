package dev.starling.core.json;

import java.io.IOException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.JacksonIOException;

/** Makes Jackson's unchecked exceptions checked, because bad input or a lost stream is no bug. */
public final class JsonFaults {
  private JsonFaults() {}

  /** Returns the stream's own exception, or one whose cause is the fault in the JSON. */
  public static IOException checked(JacksonException fault) {
    return fault instanceof JacksonIOException && fault.getCause() instanceof IOException stream
        ? stream
        : new IOException(fault.getMessage(), fault);
  }
}
