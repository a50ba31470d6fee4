name: ci
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * 0"
permissions:
  contents: read
env:
  # The weekly run has the long parts in place of the gate's, and the search.
  LONG: ${{ github.event_name == 'schedule' && '--long' || '' }}
  # Optional: other servers than Debian's own for FRR 10 and the guest kernels.
  DEBIAN_MIRROR: ${{ vars.DEBIAN_MIRROR }}
  DEBIAN_SECURITY_MIRROR: ${{ vars.DEBIAN_SECURITY_MIRROR }}
jobs:
  parts:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v6
      - id: list
        shell: bash
        run: |
          names=$(.ci/run ${LONG:+"$LONG"} --list | jq --null-input --raw-input -c '[inputs | split(" ")[0]]')
          echo "names=$names" >>"$GITHUB_OUTPUT"
  test:
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    runs-on: ubuntu-24.04
    # This runner has no micromamba, so Go builds Kubernetes, and for the long parts MetalLB too:
    # 15 minutes or more without the cache.
    timeout-minutes: 75
    env:
      STARLING_KUBE_ASSETS: ${{ github.workspace }}/.kube
      SYSTEM_TESTS: ${{ !contains(fromJSON('["lint", "unit", "simulations", "mixed", "adapters"]'), matrix.part) }}
    steps:
      # The upgrade tests build the last release from the history, which .ci/lint reads too.
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # Fetches Maven 3.10 if the runner's is older.
      - run: bin/setup --build
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: actions/setup-python@v6
        if: matrix.part == 'lint'
        with:
          python-version-file: .python-version
      - uses: actions/setup-go@v6
        if: env.SYSTEM_TESTS == 'true'
        with:
          go-version: "1.27"
          cache: false
      # All long parts need the same Kubernetes, so it has a cache of its own.
      - uses: actions/cache@v5
        if: env.SYSTEM_TESTS == 'true'
        with:
          path: .kube
          key: kube-${{ runner.arch }}${{ env.LONG }}-${{ hashFiles('chaos-tests/kube/**') }}
      # The last release, FRR, Helm, guest kernels and servers. Each part fetches other ones.
      - uses: actions/cache@v5
        if: env.SYSTEM_TESTS == 'true'
        with:
          path: ~/.cache/starling
          key: starling-${{ runner.arch }}-${{ matrix.part }}${{ env.LONG }}-${{ hashFiles('bin/lib/baseline', 'bin/lib/debian.sh', 'bin/lib/frr-*', 'chaos-tests/**', '!chaos-tests/src/**', '!chaos-tests/target/**') }}
      - if: env.SYSTEM_TESTS == 'true'
        run: chaos-tests/kube/build ${LONG:+all metallb}
      # Namespaces and raw frames need root. sudo would take Go from the PATH, and Maven would use
      # root's repository, which is not cached.
      - run: >-
          sudo -E env "HOME=$HOME" "PATH=$PATH" "MAVEN_OPTS=-Dmaven.repo.local=$HOME/.m2/repository"
          .ci/run ${LONG:+"$LONG"} ${{ matrix.part }}
      # The caches and the logs are saved without root.
      - if: always()
        run: |
          sudo mkdir -p ~/.cache/starling ~/.m2
          sudo chown -R "$USER" ~/.cache/starling ~/.m2 .
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: chaos-${{ matrix.part }}
          path: |
            chaos-tests/target/chaos
            */target/junit-reports
            target/ci
            target/logs
          if-no-files-found: ignore
  # Fresh seeds gate no change: only a serious finding or a high rate of findings fails this job.
  search:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # What the fuzz tests have learnt, so that each run goes on where the last one ended.
      - uses: actions/cache@v5
        with:
          path: target/fuzz/*/corpus
          key: fuzz-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: fuzz-
      - run: >-
          sudo -E env "HOME=$HOME" "PATH=$PATH" "MAVEN_OPTS=-Dmaven.repo.local=$HOME/.m2/repository"
          bin/search --minutes 120
      - if: always()
        run: sudo chown -R "$USER" ~/.m2 .
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: search
          path: |
            target/search
            target/fuzz/*/findings
            target/fuzz/*/log
          if-no-files-found: ignore
  reproducible:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .ci/reproducible
