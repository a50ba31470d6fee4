package dev.starling.speaker.source.kubernetes;

import dev.starling.membership.Problem;
import dev.starling.speaker.config.KubernetesSection;
import dev.starling.speaker.kube.SecretWatch;

/** Says why the Secret of a speaker with {@code kubernetes.generateKey} gives no key. */
final class KeyProblems {
  private final String secret;

  KeyProblems(KubernetesSection config) {
    secret = "Secret " + config.namespace() + "/" + config.secret();
  }

  Problem of(SecretWatch.Trouble trouble) {
    return switch (trouble) {
      case SecretWatch.Trouble.Missing() ->
          new Problem(
              "key_secret_missing",
              "",
              "The " + secret + " does not exist, so no new speaker can start.",
              "Apply the manifests again, or create the Secret empty.");
      case SecretWatch.Trouble.Unwritable(String why) ->
          new Problem(
              "key_secret_unwritable",
              "",
              "The " + secret + " is empty, and writing a key failed: " + why + ".",
              "Give the speakers the Role of components/generate-key, or write a key yourself.");
      case SecretWatch.Trouble.Unreadable(String why) -> unreadable(why);
      case SecretWatch.Trouble.Malformed(String why) -> malformed(why);
    };
  }

  Problem unreadable(String why) {
    return new Problem(
        "key_secret_unreadable",
        "",
        "The key file is empty, and the " + secret + " cannot be read: " + why + ".",
        "Check that this node reaches the API server, and may get and watch the Secret.");
  }

  Problem malformed(String why) {
    return new Problem(
        "key_secret_malformed",
        "",
        "The key in the " + secret + " is refused: " + why + ".",
        "Replace the entry secretkey, or remove it so that the speakers generate a key.");
  }

  Problem pending() {
    return new Problem(
        "key_pending",
        "",
        "The speaker waits for the key of the " + secret + ".",
        "If this lasts, check that this node reaches the API server.");
  }
}
