package dev.starling.ipam.model;

/**
 * What shows that another allocator manages a Service.
 *
 * @param what its description, such as "a host name in its status"
 * @param inStatus whether it is part of the Service's status, so that clearing that removes it
 */
public record ForeignMark(String what, boolean inStatus) {
  public static ForeignMark ofStatus(String what) {
    return new ForeignMark(what, true);
  }

  public static ForeignMark ofMetadata(String what) {
    return new ForeignMark(what, false);
  }
}
