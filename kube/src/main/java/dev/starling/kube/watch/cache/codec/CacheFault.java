package dev.starling.kube.watch.cache.codec;

/** Why a cache file is unusable. */
public enum CacheFault {
  /** The file exceeds the size limit. */
  TOO_LARGE,
  /** The file has no valid header. */
  NO_CACHE,
  /** The file has another format version. */
  OTHER_VERSION,
  /** The length of the body differs from that in the header. */
  WRONG_LENGTH,
  /** The checksum of the body differs from that in the header. */
  WRONG_CHECKSUM,
  /** The body is intact, but cannot be parsed. */
  CONTENT
}
