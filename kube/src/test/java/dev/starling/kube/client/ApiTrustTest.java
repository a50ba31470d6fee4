package dev.starling.kube.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.http.HttpClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** By which certificates a speaker trusts the API server. */
public class ApiTrustTest {
  public static final String ONE =
      """
      -----BEGIN CERTIFICATE-----
      MIIBhDCCASqgAwIBAgIUQUzG9Ax2yVAJBQBu740J1c5dA+UwCgYIKoZIzj0EAwIw
      DjEMMAoGA1UEAwwDb25lMCAXDTI2MTIyNDIxNTU0NFoYDzIxMjYxMTMwMjE1NTQ0
      WjAOMQwwCgYDVQQDDANvbmUwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAQQnGdd
      7iZ+JYM8VNSIkOvZnnMGNsDTg9y4nkhxpiVD06jDZ60nrUP7EweKHVYyg1KXWifT
      191J5RtZYq39n73fo2QwYjAdBgNVHQ4EFgQUZvf99V0OiM/6jUyFANMNm5kUlf4w
      HwYDVR0jBBgwFoAUZvf99V0OiM/6jUyFANMNm5kUlf4wDwYDVR0TAQH/BAUwAwEB
      /zAPBgNVHREECDAGhwR/AAABMAoGCCqGSM49BAMCA0gAMEUCIHIrgt2OSZ3nHXwv
      bxNMB8Ab4bhu6nEIewxTpHZnfnOtAiEA9I2B5T63+AG5UdYLB2JTkBN22/isDLPz
      FlzK6+wxAs0=
      -----END CERTIFICATE-----
      """;
  private static final String TWO =
      """
      -----BEGIN CERTIFICATE-----
      MIIBgzCCASqgAwIBAgIUbDeCH3YxRmk++xybP4pgoV75AO4wCgYIKoZIzj0EAwIw
      DjEMMAoGA1UEAwwDdHdvMCAXDTI2MTIyNDIxNTU0NFoYDzIxMjYxMTMwMjE1NTQ0
      WjAOMQwwCgYDVQQDDAN0d28wWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAASTqJwe
      W7VdDTvQnteVv8JwdXnoqoQ5VDGuHziBncGgvfFwU/v3uxjdfR0i3swMK2WwTnKB
      BP4+zM+eVYTLc+AEo2QwYjAdBgNVHQ4EFgQUgdKRRXfgsOjVITKdykmoOvhT3Iow
      HwYDVR0jBBgwFoAUgdKRRXfgsOjVITKdykmoOvhT3IowDwYDVR0TAQH/BAUwAwEB
      /zAPBgNVHREECDAGhwR/AAABMAoGCCqGSM49BAMCA0cAMEQCIFhkLLCavekdywXK
      D8nzJA15vNI+24VmeiP6L/6vlUerAiAvazfP1ks+eR98vwaVF4LcY4BwU00Gsci0
      M4BLG8q5YA==
      -----END CERTIFICATE-----
      """;

  @TempDir private Path folder;

  @Test
  void theCertificatesThatTheKubeletHasReplacedAreTakenUp() throws IOException {
    Path file = Files.writeString(folder.resolve("ca.crt"), ONE);
    KubeAccess access = new KubeAccess.Server("https://127.0.0.1:1", file, null);
    try (ApiConnection api = new ApiConnection(access, KubeTimes.DEFAULTS)) {
      HttpClient first = api.http();
      api.renew();
      assertThat(api.http()).as("nothing has changed").isSameAs(first);
      Files.writeString(file, "half a");
      api.renew();
      Files.delete(file);
      api.renew();
      assertThat(api.http()).as("of no use").isSameAs(first);
      Files.writeString(file, TWO);
      api.renew();
      HttpClient second = api.http();
      assertThat(second).isNotSameAs(first);
      api.renew();
      assertThat(api.http()).isSameAs(second);
    }
  }
}
