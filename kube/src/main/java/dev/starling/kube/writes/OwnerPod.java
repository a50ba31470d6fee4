package dev.starling.kube.writes;

/** The speaker's Pod. It owns the status objects, so Kubernetes deletes them with it. */
public record OwnerPod(String name, String uid) {}
