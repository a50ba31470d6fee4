package dev.starling.kube.write.rules;

/** The speaker's Pod. It owns the status objects, so Kubernetes deletes them with it. */
public record OwnerPod(String name, String uid) {}
