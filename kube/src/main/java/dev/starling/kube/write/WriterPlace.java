package dev.starling.kube.write;

/**
 * Where a speaker writes its status objects and the cluster key. {@link Requests} builds its paths
 * from these names.
 *
 * @param namespace the namespace of the status objects and of the Secret
 * @param secret the name of the Secret with the cluster key
 * @param secretKey the entry of that Secret which holds the key
 */
public record WriterPlace(String namespace, String secret, String secretKey) {}
