package dev.starling.kube.write.rules;

/** A foreign host's claim of a service IP, with the link it was seen on and its MAC address. */
public record Conflict(String ip, String link, String mac) {}
