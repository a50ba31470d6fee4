package dev.starling.speaker.kube.inputs;

import com.code_intelligence.jazzer.junit.DictionaryEntries;
import com.code_intelligence.jazzer.junit.FuzzTest;

class InputsFuzzTest {
  @DictionaryEntries({
    "\\x22metadata\\x22:{",
    "\\x22name\\x22:",
    "\\x22namespace\\x22:",
    "\\x22uid\\x22:",
    "\\x22resourceVersion\\x22:",
    "\\x22continue\\x22:",
    "\\x22labels\\x22:{",
    "\\x22annotations\\x22:{",
    "\\x22kubernetes.io/service-name\\x22:",
    "\\x22items\\x22:[",
    "\\x22type\\x22:",
    "\\x22object\\x22:{",
    "\\x22spec\\x22:{",
    "\\x22status\\x22:{",
    "\\x22loadBalancer\\x22:{",
    "\\x22ingress\\x22:[{",
    "\\x22ip\\x22:",
    "\\x22loadBalancerClass\\x22:",
    "\\x22externalTrafficPolicy\\x22:",
    "\\x22endpoints\\x22:[{",
    "\\x22nodeName\\x22:",
    "\\x22conditions\\x22:",
    "\\x22ready\\x22:true",
    "\\x22serving\\x22:true",
    "\\x22unschedulable\\x22:true",
    "\\x22taints\\x22:[{",
    "\\x22key\\x22:",
    "\\x22addresses\\x22:[",
    "\\x22address\\x22:",
    "\\x22hostIP\\x22:",
    "\\x22hostIPs\\x22:[{",
    "\\x22phase\\x22:",
    "\\x22ipAddressPools\\x22:[",
    "\\x22ipAddressPoolSelectors\\x22:[{",
    "\\x22nodeSelectors\\x22:[{",
    "\\x22serviceSelectors\\x22:[{",
    "\\x22preferredNodeSelectors\\x22:[{",
    "\\x22weight\\x22:",
    "\\x22preference\\x22:{",
    "\\x22interfaces\\x22:[",
    "\\x22matchLabels\\x22:{",
    "\\x22matchExpressions\\x22:[{",
    "\\x22operator\\x22:",
    "\\x22values\\x22:[",
    "\\x22data\\x22:{",
    "\\x22secretkey\\x22:",
    "\\x22message\\x22:",
    "\\x22details\\x22:{",
    "\\x22retryAfterSeconds\\x22:",
    "\\x22code\\x22:",
    "LoadBalancer",
    "ADDED",
    "MODIFIED",
    "DELETED",
    "BOOKMARK",
    "ERROR",
    "InternalIP",
    "Ready"
  })
  @FuzzTest
  void anyBytesAreObjectsOrAnErrorOfTheStream(byte[] bytes) {
    InputsCheck.check(bytes);
  }
}
