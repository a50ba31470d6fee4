package dev.starling.kube.write.rules;

/**
 * This speaker's Pod, which its status objects name in their {@code ownerReferences}. Kubernetes
 * then deletes them with the Pod. Otherwise an uninstall could leave objects that name an owner,
 * with no speaker left to remove them.
 */
public record OwnerPod(String name, String uid) {}
