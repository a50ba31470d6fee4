# shellcheck shell=bash disable=SC2034,SC2154
# Sourced by bin/test, whose options it reads: the steps of a run.
tests_failed=

has_option() { printf '%s\n' "${options[@]}" | grep -xE -- "$1" >/dev/null; }

# Any option but a property of the tests may select modules, tests or goals.
needs_maven() {
  local plain='seeds?|histories|firstSeed|script|timings|rounds|packages|update[A-Za-z]*'
  printf '%s\n' "${options[@]}" |
    grep -vxE -- "-D(($plain)=.*|skipFuzzSeeds|maven.test.failure.ignore)" >/dev/null
}

maven() { mvn --batch-mode --no-transfer-progress "$@" "${profiles[@]}" "${options[@]}"; }

build() {
  local goals=(package -DskipUnitTests -Daot.skip -DaggregateBom.phase=none)
  [[ $part != module ]] || goals=(test-compile -pl "$module" -am)
  maven --threads 1C "${goals[@]}" "${write_test_classpath[@]}"
}

run_kinds() { # KIND ...
  local tags='!long'
  [[ ! $part =~ ^(basic|quick)$ ]] || tags+=' & !exhaustive'
  if has_option '-Dscript=.*'; then
    bin/lib/test-classes simulations | grep MixedSimTest | bin/lib/run-tests script "${options[@]}"
    return
  fi
  bin/lib/test-classes "$@" | awk -v module="${module:-}" 'module == "" || $2 == module' |
    bin/lib/run-tests "$tags" "${options[@]}"
}

system_tests() { bin/lib/test-classes system | bin/lib/system-tests '!long' "${options[@]}"; }

family_tests() {
  bin/lib/test-classes system adapters | grep -E ",(${family//,/|})," |
    bin/lib/system-tests "${family//,/|}" "${options[@]}"
}

test_step() { step "$@" || tests_failed=yes; }

run_steps() {
  local steady=(${simulate:+simulations} unit) more=(slow-unit)
  local title="Running unit tests${simulate:+ and simulations}"
  # A search begins with the seeds.
  [[ -n $fuzz ]] || has_option -DskipFuzzSeeds || more+=(fuzz-seeds)
  [[ ! $part =~ ^(all|adapters)$ ]] ||
    step 'Training the start-up cache' env TRAIN_AOT_IF_STALE=1 bin/lib/train-aot
  case $part in
    basic | quick) test_step "$title" run_kinds ${simulate:+core-simulations} unit ;;
    module) test_step "Running the tests of $module" run_kinds "${steady[@]}" slow-unit ;;
    unit) test_step "$title" run_kinds "${steady[@]}" "${more[@]}" ;;
    simulations) test_step 'Running simulations' run_kinds simulations ;;
    adapters) test_step 'Running adapter tests and a lab' run_kinds adapters ;;
    # The adapter tests mostly wait, and have a raised priority. So the others run beside them.
    all) test_step "${title/ and/,} and adapter tests" run_kinds adapters "${steady[@]}" "${more[@]}" ;;
  esac
  [[ ! $part =~ ^(basic|all)$ ]] || test_step 'Cutting the power of a real speaker' run_kinds failover
  [[ -z $fuzz ]] || test_step 'Fuzzing the parsers' bin/fuzz --built --seconds 5
  case $part in
    all | system) test_step 'Running the system tests' system_tests ;;
    family) test_step "Running the system tests of $family" family_tests ;;
    overdue) bin/lib/run-overdue $((minutes * 60)) "${options[@]}" || tests_failed=yes ;;
  esac
}

run_with_maven() {
  local tests first=(--threads 1C package -Daot.skip "${write_test_classpath[@]}")
  [[ -n $simulate ]] || profiles+=(-Pno-simulations)
  case $part in
    module)
      tests=$(find "$module/src/test/java" -name '*Test.java' ! -name '*FuzzTest.java' -printf '%P,')
      maven --threads 1C test -pl "$module" -am "-Dtest=${tests%,}" -DskipFuzzSeeds \
        -Dsurefire.failIfNoSpecifiedTests=false
      ;;
    quick) maven --threads 1C verify -DskipITs ;;
    basic | unit | all) maven "${first[@]}" ;;
    *) [[ -n $built ]] || build ;;
  esac || return
  [[ -z $fuzz ]] || bin/fuzz --seconds 5 || return
  [[ ! $part =~ ^(all|system)$ ]] || bin/lib/test-tools || return
  case $part in
    simulations) maven test -Pbuilt,simulations -Dtests.jit=4 -Dmaven.resources.skip -Dexec.skip ;;
    basic | adapters) maven verify -Pbuilt,basic ;;
    system) maven verify -Pbuilt,system ;;
    all) maven verify -Pbuilt ;;
  esac
}
