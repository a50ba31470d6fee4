name: ci
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * 0"
permissions:
  contents: read
# FRR 10 comes from Debian, and the runners have Ubuntu (docs/reference/image.md).
env:
  DEBIAN_MIRROR: ${{ vars.DEBIAN_MIRROR }}
  DEBIAN_SECURITY_MIRROR: ${{ vars.DEBIAN_SECURITY_MIRROR }}
jobs:
  test:
    runs-on: ubuntu-latest
    # This runner has no micromamba, so Go builds Kubernetes and MetalLB: 15 minutes or more without
    # the cache. The weekly run has every chaos test instead, and the long fuzz search.
    timeout-minutes: ${{ github.event_name == 'schedule' && 240 || 75 }}
    env:
      STARLING_KUBE_ASSETS: ${{ github.workspace }}/.kube
    steps:
      # The upgrade tests build the baselines from the history, and .ci/lint compares with the first.
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: actions/setup-go@v5
        with:
          go-version: "1.26"
          cache: false
      - uses: actions/cache@v4
        with:
          path: .kube
          key: kube-${{ runner.arch }}-${{ hashFiles('chaos-tests/kube/**') }}
      # What the fuzz tests have learnt, so that each run goes on where the last one ended.
      - uses: actions/cache@v4
        with:
          path: target/fuzz/*/corpus
          key: fuzz-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: fuzz-
      - run: chaos-tests/kube/build all metallb
      # Namespaces and raw frames need root; -E hands the JDK's place over.
      - run: sudo -E .ci/run ${{ github.event_name == 'schedule' && '--long' || '' }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: chaos
          path: chaos-tests/target/chaos
          if-no-files-found: ignore
  reproducible:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .ci/reproducible
