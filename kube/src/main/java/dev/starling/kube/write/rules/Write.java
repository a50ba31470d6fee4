package dev.starling.kube.write.rules;

/**
 * One change at the API server. The rules queue it in {@link PendingWrites}, and {@code
 * WriteExchange} sends it. Each is idempotent, because a write whose reply is lost is sent again.
 */
public sealed interface Write {
  /** Identifies what is written. A newer write replaces a pending one with the same key. */
  String key();

  WriteKind kind();

  /** Creates or updates a {@code ServiceL2Status}. */
  record ApplyStatus(StatusContent content) implements Write {
    @Override
    public String key() {
      return statusKey(content.name());
    }

    @Override
    public WriteKind kind() {
      return WriteKind.STATUS;
    }
  }

  /** Creates or updates a {@code ServiceBGPStatus}. */
  record ApplyBgpStatus(StatusContent content) implements Write {
    @Override
    public String key() {
      return statusKey(AnnouncingProtocol.BGP.objectName(content));
    }

    @Override
    public WriteKind kind() {
      return WriteKind.STATUS;
    }
  }

  /** Deletes a status object only if it has this UID, so that a recreated one is not deleted. */
  record DeleteStatus(String name, String uid) implements Write {
    @Override
    public String key() {
      return statusKey(name);
    }

    @Override
    public WriteKind kind() {
      return WriteKind.STATUS;
    }
  }

  /** Creates an Event. */
  record PostEvent(String key, ServiceEvent event) implements Write {
    @Override
    public WriteKind kind() {
      return WriteKind.EVENT;
    }
  }

  /** Writes a new key into the Secret, unless it has changed since {@code resourceVersion}. */
  record RotateKey(String resourceVersion) implements Write {
    @Override
    public String key() {
      return "key";
    }

    @Override
    public WriteKind kind() {
      return WriteKind.KEY;
    }
  }

  /** Returns the key that all writes to one status object share. */
  static String statusKey(String name) {
    return "status/" + name;
  }
}
