# shellcheck shell=bash
# Sourced: shows one line for each step of a script, and keeps the steps' output in a log.
#   start_log NAME          the following steps write to target/logs/NAME.log, named in $step_log
#   step TITLE COMMAND ...  runs a program or function, and returns its status
# A step runs in a subshell with errexit, so it cannot set the caller's variables. It stays in the
# foreground, where Ctrl-C reaches it and sudo can ask. It writes nothing to stdout.
# With STARLING_VERBOSE=1 the output also goes to stderr. The steps of a script that a step calls
# write only to stderr, and so into the outer log.
step_logs=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)/target/logs

start_log() {
  step_log=$step_logs/$1.log
  [[ -z ${STARLING_IN_STEP:-} ]] || return 0
  # The sources may be read-only, or the folder may be root's.
  { mkdir -p "$step_logs" && : >"$step_log"; } 2>/dev/null ||
    step_log=$(mktemp --tmpdir "starling-$1-XXXXXX.log")
}

# Bash ignores errexit in all that a condition calls, as in `step ... || fail`. Only `builtin eval`
# does not pass that on.
step_run() (
  builtin eval 'export STARLING_IN_STEP=1; set -e; "$@"'
)

step() {
  local step_title=$1 step_start=$SECONDS step_status=0 step_offset='' step_result=ok
  shift
  if [[ -n ${STARLING_IN_STEP:-} ]]; then
    printf '== %s\n' "$step_title" >&2
    step_run "$@" >&2 || step_status=$?
  else
    mkdir -p "${step_log%/*}"
    printf '== %s\n' "$step_title" >>"$step_log"
    if [[ ${STARLING_VERBOSE:-} == 1 ]]; then
      printf '== %s\n' "$step_title" >&2
      (set -o pipefail && step_run "$@" 2>&1 | tee -ia "$step_log" >&2) || step_status=$?
    else
      step_offset=$(wc --bytes <"$step_log")
      [[ ! -t 2 ]] || printf '%s ... ' "$step_title" >&2
      # In this shell, the redirection would also catch the caller's traps after Ctrl-C.
      (step_run "$@" >>"$step_log" 2>&1) || step_status=$?
      [[ ! -t 2 ]] || printf '\r' >&2
    fi
  fi
  [[ $step_status == 0 ]] || step_result=FAILED
  printf '%-60s %6s %4d s\n' "$step_title" "$step_result" $((SECONDS - step_start)) >&2
  if [[ $step_status != 0 && -n $step_offset ]]; then
    if [[ -e $step_log ]]; then
      tail --bytes=+$((step_offset + 1)) "$step_log" | tail --lines=40 | sed 's/^/  /' >&2
      echo "The whole log is $step_log" >&2
    else
      echo "The step removed its log; run it again with STARLING_VERBOSE=1" >&2
    fi
  fi
  return "$step_status"
}
