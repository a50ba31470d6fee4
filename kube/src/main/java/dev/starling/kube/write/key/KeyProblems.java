package dev.starling.kube.write.key;

import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.settings.config.KubernetesSection;

/**
 * Tells the operator why the Secret gives no cluster key, and how to repair that. It applies with
 * {@code kubernetes.generateKey}.
 *
 * <p>A speaker without a key waits, and its Pod is merely not ready. That looks the same whether
 * the Secret is deleted, unreadable, malformed, or empty because the speakers may not write it.
 * Each cause has another remedy, so each gets its own problem in the status and the log. Running
 * speakers keep their key and report the same problems, so that the operator learns of them before
 * the next Pod starts. {@code KeyGenerationIT#theStatusNamesAMalformedKeyAndAMissingRight} shows
 * two.
 */
public final class KeyProblems {
  private final String secret;

  public KeyProblems(KubernetesSection config) {
    secret = "Secret " + config.namespace() + "/" + config.secret();
  }

  public Problem of(SecretWatch.Trouble trouble) {
    return switch (trouble) {
      case SecretWatch.Trouble.Missing() ->
          ProblemCode.KEY_SECRET_MISSING.of(
              "The " + secret + " does not exist, so no new speaker can start.",
              "Apply the manifests again, or create the Secret empty.");
      case SecretWatch.Trouble.Unwritable(String why) ->
          ProblemCode.KEY_SECRET_UNWRITABLE.of(
              "The " + secret + " is empty, and writing a key failed: " + why + ".",
              "Give the speakers the Role of components/generate-key, or write a key yourself.");
      case SecretWatch.Trouble.Unreadable(String why) -> unreadable(why);
      case SecretWatch.Trouble.Malformed(String why) -> malformed(why);
    };
  }

  public Problem unreadable(String why) {
    return ProblemCode.KEY_SECRET_UNREADABLE.of(
        "The key file is empty, and the " + secret + " cannot be read: " + why + ".",
        "Check that this node reaches the API server, and may get and watch the Secret.");
  }

  public Problem malformed(String why) {
    return ProblemCode.KEY_SECRET_MALFORMED.of(
        "The key in the " + secret + " is refused: " + why + ".",
        "Replace the entry secretkey, or remove it so that the speakers generate a key.");
  }

  public Problem pending() {
    return ProblemCode.KEY_PENDING.of(
        "The speaker waits for the key of the " + secret + ".",
        "If this lasts, check that this node reaches the API server.");
  }
}
