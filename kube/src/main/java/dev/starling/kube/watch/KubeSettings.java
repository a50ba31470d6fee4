package dev.starling.kube.watch;

import dev.starling.kube.client.KubeTimes;
import dev.starling.kube.model.ModelRules;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What a {@link KubeSource} watches. {@code ClusterConnection} derives it from the speaker's
 * settings. Any change needs a new source, because the open watches have already dropped what was
 * not asked for.
 *
 * @param namespace of the speakers' Pods
 * @param metallbNamespace of MetalLB's objects
 * @param podSelector the label selector for the speakers' Pods
 * @param annotations the annotation keys to keep; see {@link ModelRules#annotations}
 */
public record KubeSettings(
    String namespace,
    String metallbNamespace,
    String podSelector,
    SortedSet<String> annotations,
    KubeTimes times) {
  public KubeSettings {
    annotations = Collections.unmodifiableSortedSet(new TreeSet<>(annotations));
  }
}
