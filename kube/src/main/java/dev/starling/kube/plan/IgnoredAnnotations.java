package dev.starling.kube.plan;

/** The text of a Warning Event about the ignored annotations of the Service with this UID. */
public record IgnoredAnnotations(String uid, String text) {}
