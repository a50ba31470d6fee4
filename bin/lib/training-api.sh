# shellcheck shell=bash
# The stand-in API server for the training of an AOT cache. Sourced by train-aot and image-train.

# api_list FILE VERSION KIND ITEM ... writes a list.
api_list() {
  local file=$1 version=$2 kind=$3 IFS=,
  shift 3
  {
    printf '{"apiVersion": "%s", "kind": "%sList", ' "$version" "$kind"
    printf '"metadata": {"resourceVersion": "1"}, "items": [%s]}' "$*"
  } >"$file.json"
}

# api_meta NAME prints the metadata of an item.
api_meta() {
  printf '"metadata": {"name": "%s", "namespace": "training", "uid": "%s", ' "$1" "$1"
  printf '"resourceVersion": "1", "labels": {"kubernetes.io/service-name": "%s"}}' "$1"
}

# api_objects FOLDER NODES INTERFACE KEYFILE writes the objects: nodes with a speaker at 127.0.77.N
# each, six services with two IPs each, and the key's Secret.
api_objects() {
  local to=$1 i ips services=() slices=() nodes=() pods=()
  mkdir "$to"
  for i in 1 2 3 4 5 6; do
    ips="{\"ip\": \"192.0.2.$i\"}, {\"ip\": \"2001:db8::$i\"}"
    services+=("{$(api_meta web$i), \"spec\": {\"type\": \"LoadBalancer\"},
      \"status\": {\"loadBalancer\": {\"ingress\": [$ips]}}}")
    slices+=("{$(api_meta web$i), \"addressType\": \"IPv4\", \"endpoints\":
      [{\"nodeName\": \"n1\", \"conditions\": {\"ready\": true, \"serving\": true}}]}")
  done
  for ((i = 1; i <= $2; i++)); do
    nodes+=("{$(api_meta n$i), \"spec\": {},
      \"status\": {\"conditions\": [{\"type\": \"Ready\", \"status\": \"True\"}]}}")
    pods+=("{$(api_meta n$i), \"spec\": {\"nodeName\": \"n$i\"},
      \"status\": {\"phase\": \"Running\", \"hostIP\": \"127.0.77.$i\"}}")
  done
  api_list "$to/services" v1 Service "${services[@]}"
  api_list "$to/endpointslices" discovery.k8s.io/v1 EndpointSlice "${slices[@]}"
  api_list "$to/nodes" v1 Node "${nodes[@]}"
  api_list "$to/pods" v1 Pod "${pods[@]}"
  api_list "$to/ipaddresspools" metallb.io/v1beta1 IPAddressPool \
    "{$(api_meta pool), \"spec\": {\"addresses\": [\"192.0.2.0/24\", \"2001:db8::/64\"]}}"
  api_list "$to/l2advertisements" metallb.io/v1beta1 L2Advertisement \
    "{$(api_meta pool), \"spec\": {\"ipAddressPools\": [\"pool\"], \"interfaces\": [\"$3\"]}}"
  api_list "$to/servicel2statuses" metallb.io/v1beta1 ServiceL2Status
  printf '{"apiVersion":"v1","kind":"Secret",%s,"data":{"secretkey":"%s"}}' \
    "$(api_meta memberlist)" "$(base64 --wrap=0 "$4")" >"$to/memberlist.json"
}

# api_start JDK FOLDER ADDRESS PORT serves the objects of FOLDER in the background, as process $!.
# It writes the certificate to trust to FOLDER/ca.crt, and its log to FOLDER.log.
api_start() {
  local lib
  lib=$(dirname "${BASH_SOURCE[0]}")
  local quick=(-XX:TieredStopAtLevel=1 -XX:+UseSerialGC)
  local keytool=("$1/bin/keytool" "${quick[@]/#/-J}" -keystore "$2/keys" -storepass training)
  # One key of each kind, as clusters use both.
  {
    "${keytool[@]}" -genkeypair -alias authority -keyalg EC -dname CN=authority -ext bc:c
    "${keytool[@]}" -genkeypair -alias api -signer authority -keyalg RSA -keysize 2048 \
      -dname CN=kubernetes -ext "san=ip:$3"
    "${keytool[@]}" -exportcert -alias authority -rfc -file "$2/ca.crt"
  } >"$2.log" 2>&1
  "$1/bin/java" "${quick[@]}" -cp "$lib/../../l2-speaker/target/training/*" \
    -Dvertx.disableFileCPResolving=true "$lib/ImageApi.java" "$3" "$4" "$2/keys" training "$2" \
    >>"$2.log" 2>&1 &
}
