#!/bin/bash
# Runs FRR's daemons while a Starling speaker renews its lease, and withdraws their routes when the
# lease ends. See docs/reference/frr.md.
#   guard.sh PROGRAMS FOLDER [ID]
# With ID the guard serves that one speaker, which is its parent, and ends with it.
#
# The speaker writes lines to the FIFO FOLDER/lease:   1 ID TIMEOUT_MS LISTEN_PORT [DAEMON ...] [restart]
# After a line with "restart", the end of the lease leaves the routes of a graceful restart in place.
# The guard writes FOLDER/DAEMON.obstacle:             CAUSE DETAIL
# The link FOLDER/ID leads to the sockets, and exists only while they belong to that lease.
set -u
umask 077
programs=$1 folder=$2 only=${3:-}
export LC_ALL=C HOME=$folder VTYSH_HISTFILE=/dev/null PATH=/usr/sbin:/usr/bin:/sbin:/bin
prompt='\u'
user=${prompt@P}
vtysh=$programs/vtysh
[[ -x $vtysh ]] || vtysh=vtysh

readonly DAEMONS=(zebra bgpd bfdd)
readonly LEASE_LINE='^1 ([0-9a-f]{8}) ([1-9][0-9]{0,6}) (0|[1-9][0-9]{0,4})(( [a-z]+)*)$'
readonly KILLED=137 READ_TIMED_OUT=142 IDLE_SECONDS=0.5
# Times are hundredths of a second.
readonly BACKOFF_MIN=10 BACKOFF_MAX=1000 STABLE_AFTER=1000 TERM_PATIENCE=800
readonly LOG_WINDOW=6000 LOG_LINES=30 ZEBRA_CHECK_PERIOD=500
declare -rA CAPABILITY_BIT=([setpcap]=8 [net_bind_service]=10 [net_admin]=12 [net_raw]=13
  [sys_admin]=21)

declare -A pid=() started=() backoff=() retry=() mode=()
lease='' timeout=$IDLE_SECONDS port=0 wanted='' terminated='' now=0 zebra_check=0

# In the background, because a full pipe must not stop the guard.
say() { printf 'guard: %s\n' "$*" 3<&- 4<&- 9<&- & }

# The wall clock can jump.
clock() {
  read -r now _ </proc/uptime
  now=$((10#${now/./}))
}

capable() { (((16#$capabilities >> CAPABILITY_BIT[$1]) & 1)); }

# Sets `needs` to the capabilities without which a daemon exits.
find_needs() {
  local lowest=1024
  case $1 in
    zebra) needs=(net_admin net_raw sys_admin) ;;
    bfdd) needs=(net_bind_service net_raw sys_admin) ;;
    bgpd)
      needs=()
      read -r lowest </proc/sys/net/ipv4/ip_unprivileged_port_start
      ((port == 0 || port >= lowest)) || needs=(net_bind_service)
      ;;
  esac
}

# Two zebras in one network namespace overwrite each other's routes and next hops.
other_zebra() {
  local sockets
  sockets=$(grep -F /zserv /proc/net/unix | grep -v -F -m 1 " $folder/zserv") || return 1
  obstacle="zebra ${sockets##* }"
}

# At its start zebra deletes every kernel route that has one of FRR's protocol numbers.
frr_routes() {
  local route
  route=$(timeout 1 ip -N route show table all | grep -E -m 1 ' proto (11|42|18[6-9]|19[0-8]) ')
  [[ -z $route ]] || obstacle="routes $route"
}

# Sets `obstacle` to the reason why a daemon cannot start, or to nothing.
find_obstacle() {
  local name lacking='' sockets
  obstacle=''
  find_needs "$1"
  for name in "${needs[@]}"; do capable "$name" || lacking+=" ${name^^}"; done
  # Red Hat's folder. FRR may be installed while the guard runs.
  if [[ $programs == /usr/lib/frr && ! -x $programs/$1 && -x /usr/libexec/frr/$1 ]]; then
    programs=/usr/libexec/frr
  fi
  if [[ ! -x $programs/$1 ]]; then
    obstacle="missing $programs/$1"
  elif ! command -v "$vtysh" >/dev/null; then
    obstacle='missing vtysh'
  elif [[ $1 == zebra ]] && ! command -v ip >/dev/null; then
    obstacle='missing ip'
  elif [[ -n $lacking ]]; then
    obstacle="capability$lacking"
  elif [[ $1 == zebra ]]; then
    other_zebra || frr_routes
  elif [[ $1 == bfdd ]]; then
    sockets=$(</proc/net/udp)
    [[ ! -e /proc/net/udp6 ]] || sockets+=$(</proc/net/udp6)
    if [[ $sockets =~ :\ [0-9A-F]+:(0EC8|12B0)\  ]]; then
      obstacle="port $((16#${BASH_REMATCH[1]}))"
    fi
  fi
}

# Copies a daemon's output to the log at a limited rate and without repeats, and keeps its last
# lines for the speaker.
relay() {
  local line message previous='' since=0 count=0
  local -A told=()
  while IFS= read -r -n 400 line; do
    case $line in
      # A daemon without capabilities cannot use the system FRR's folders, and does not need them.
      '' | */var/tmp/frr* | *'crashlog and per-thread'* | *'could chown socket'*) continue ;;
      *'failed to mkdir'* | *'failed to chown'* | *'FD Limit set'*) continue ;;
      # These come from the absence of mgmtd and of zebra, which is intended.
      *BE-client:* | *NB_OP_CHANGE:* | *sendmsg_nexthop:*) continue ;;
    esac
    # Without the time and FRR's error codes.
    message=${line#*\[EC *\] }
    [[ $message != "$line" ]] || message=${line#* * *: \[*\] }
    if [[ $message != "$previous" ]]; then
      printf '%s\n' "${previous:+$previous; }$message" >"$1.last"
      previous=$message
    fi
    clock
    ((now - since < LOG_WINDOW)) || since=$now count=0 told=()
    [[ -z ${told[.$message]:-} && $count -lt $LOG_LINES ]] || continue
    told[.$message]=yes
    printf '%s: %s\n' "$1" "$message"
    ((++count < LOG_LINES)) || printf '%s: further lines are dropped for up to a minute\n' "$1"
  done
}

# Sets `flags`. No daemon changes its user, since that would cancel the parent-death signal.
find_flags() {
  flags=(--vty_socket "$folder" -i "$folder/$1.pid" -z "$folder/zserv" -P 0 --limit-fds 1024
    --log stdout --log-level warnings)
  case $1 in
    bgpd)
      flags+=(-f "$folder/empty.conf" -S -n -p "$port")
      [[ $2 == zebra* ]] || flags+=(-Z)
      ;;
    bfdd)
      flags+=(-f "$folder/empty.conf" -u "$user" -g frrvty)
      [[ $("$programs/bfdd" --help) != *--bfdctl* ]] || flags+=(--bfdctl "$folder/bfdd.sock")
      ;;
    zebra)
      flags+=(-u "$user" -g frrvty --retain)
      [[ $("$programs/zebra" --help) != *--config_file* ]] || flags+=(-f "$folder/empty.conf")
      ;;
  esac
}

start() {
  local name keep=-all limits=()
  find_needs "$1"
  # An unnumbered session binds its socket to an interface.
  if [[ $1 == bgpd && $2 == zebra* ]]; then needs+=(net_raw); fi
  for name in "${needs[@]}"; do keep+=,+$name; done
  if ((EUID != 0)); then
    limits=(--inh-caps "$keep" --ambient-caps "$keep")
  elif capable setpcap; then
    limits=(--inh-caps -all --bounding-set "$keep")
  fi
  find_flags "$1" "$2"
  : >"$1.last"
  setpriv --pdeathsig KILL "${limits[@]}" "$programs/$1" "${flags[@]}" \
    </dev/null > >(relay "$1" 3<&- 4<&- 9<&-) 2>&1 3<&- 4<&- &
  pid[$1]=$! started[$1]=$now mode[$1]=$2
}

# Kills a daemon if it still runs, removes its files and sets `status`.
reap() {
  kill -KILL "${pid[$1]}" 2>/dev/null
  wait "${pid[$1]}" 2>/dev/null
  status=$?
  rm -rf "$1.vty" "$1.pid" "$1.sock" "/var/tmp/frr/$1.${pid[$1]}" 2>/dev/null
  [[ $1 != zebra ]] || rm -f zserv
  unset "pid[$1]"
}

# On a busy node vtysh needs more than a second to start. The redirection also covers bash's own
# report of a killed command.
vty() {
  timeout --signal KILL 3 "$vtysh" --vty_socket "$folder" --config_dir "$folder" -d "$@"
} </dev/null 2>/dev/null

# A stopped daemon cannot withdraw. Unlike a timeout, its state cannot come from a lack of CPU.
resume() {
  local state=''
  read -r _ _ state _ 2>/dev/null <"/proc/${pid[$1]}/stat"
  [[ $state == T ]] || return 0
  kill -CONT "${pid[$1]}" 2>/dev/null
  say "$1 was stopped by a signal, and is resumed"
}

# Tells the routers that this node is gone. After a mere kill a router keeps the routes of a
# graceful restart, and waits for BFD's detection time.
withdraw() {
  local line commands=()
  [[ -S $1.vty ]] || return 0
  case $1 in
    bgpd) commands=(-c 'router bgp' -c 'bgp shutdown') ;;
    bfdd)
      while IFS= read -r line; do
        [[ $line != ' peer '* ]] || commands+=(-c bfd -c "$line" -c shutdown -c exit -c exit)
      done < <(vty bfdd -c 'show running-config')
      ;;
  esac
  ((${#commands[@]} == 0)) || vty "$1" -c 'configure terminal' "${commands[@]}" >/dev/null
  (($? != KILLED)) || say "$1 did not shut down in time, so routers may keep the routes"
}

stop() {
  if [[ -v pid[$1] ]]; then
    resume "$1"
    withdraw "$1"
    reap "$1"
  fi
  [[ ! -e $1.obstacle ]] || rm -f "$1.obstacle"
  unset "backoff[$1]" "retry[$1]" "started[$1]"
}

postpone() {
  local pause=${backoff[$1]:-$BACKOFF_MIN} known=''
  retry[$1]=$((now + pause))
  backoff[$1]=$((pause * 2 < BACKOFF_MAX ? pause * 2 : BACKOFF_MAX))
  [[ ! -e $1.obstacle ]] || read -r known <"$1.obstacle"
  [[ $known != "$2" ]] || return 0
  printf '%s\n' "$2" >"$1.obstacle"
  say "$1 does not run: $2"
}

# Keeps one daemon running in the mode $2, which stands for its start arguments.
keep_running() {
  if [[ -v pid[$1] ]]; then
    resume "$1"
    if ! kill -0 "${pid[$1]}" 2>/dev/null; then
      reap "$1"
      ((now - started[$1] < STABLE_AFTER)) || unset "backoff[$1]"
      postpone "$1" "exit $status"
    elif [[ ${mode[$1]} != "$2" ]]; then
      reap "$1"
    elif [[ -e $1.obstacle && -S $1.vty ]]; then
      rm -f "$1.obstacle"
    elif [[ $1 == zebra ]] && ((now >= zebra_check)); then
      zebra_check=$((now + ZEBRA_CHECK_PERIOD))
      ! other_zebra || stop zebra
    fi
  fi
  [[ ! -v pid[$1] ]] && ((now >= ${retry[$1]:-0})) || return 0
  # A daemon that finds no zebra waits a second or more before it tries again.
  if [[ $2 == zebra* && -v pid[zebra] && ! -S zserv ]] && ((now - started[zebra] < 100)); then
    return 0
  fi
  find_obstacle "$1"
  if [[ -n $obstacle ]]; then postpone "$1" "$obstacle"; else start "$1" "$2"; fi
}

supervise() {
  local daemon company=alone
  for daemon in "${DAEMONS[@]}"; do
    if [[ "$wanted " != *" $daemon "* ]]; then
      stop "$daemon"
    elif [[ $daemon == zebra ]]; then
      keep_running zebra alone
      # Where zebra cannot start at all, the sessions that do not need it still work.
      [[ ! -v started[zebra] ]] || company=zebra
    elif [[ $daemon == bgpd ]]; then
      keep_running bgpd "$company $port"
    else
      keep_running bfdd "$company"
    fi
  done
}

end_lease() {
  local daemon
  [[ -n $lease ]] || return 0
  # Without a NOTIFICATION, and before BFD ends: a router then keeps the routes.
  if [[ $wanted == *' restart' && -v pid[bgpd] ]]; then reap bgpd; fi
  for daemon in bgpd bfdd zebra; do stop "$daemon"; done
  rm -f "$lease"
  lease='' timeout=$IDLE_SECONDS wanted=''
  # With a writer of its own, the idle guard waits for a line and does not see end-of-file.
  exec 4<>lease
  say "the lease ended, and FRR is stopped: $1"
}

renew() {
  if [[ ! $1 =~ $LEASE_LINE ]]; then
    end_lease 'the speaker sent a line of an unknown format'
    return
  fi
  local id=${BASH_REMATCH[1]} millis=${BASH_REMATCH[2]}
  local next_port=${BASH_REMATCH[3]} words=${BASH_REMATCH[4]}
  [[ -z $only || $id == "$only" ]] || exit 0
  if [[ $id != "$lease" ]]; then
    # Each lease gets new daemons, so that a speaker never meets an old configuration.
    end_lease 'another speaker began'
    exec 4<&-
    lease=$id
    ln -s . "$lease"
  fi
  port=$next_port wanted=$words
  printf -v timeout '%d.%03d' $((millis / 1000)) $((millis % 1000))
}

serve() {
  local line='' last='' deadline='' part result
  while true; do
    part=''
    IFS= read -r -t "$timeout" -u 3 part
    result=$?
    line+=$part
    clock
    if ((result == 0)); then
      [[ -n $lease && $line == "$last" ]] || renew "$line"
      last=$line line=''
      [[ -z $lease ]] || supervise
    elif ((result <= 128)); then
      line=''
      end_lease 'the speaker ended'
      [[ -z $only ]] || exit 0
    elif ((result == READ_TIMED_OUT)) && [[ -z $part ]] && ! read -r -t 0 -u 3; then
      end_lease "the speaker did not renew it for $timeout s"
      [[ -z $only ]] || kill -0 "$PPID" 2>/dev/null || exit 0
    fi
    if [[ -n $terminated ]]; then
      : "${deadline:=$((now + TERM_PATIENCE))}"
      [[ -n $lease ]] && ((now < deadline)) || exit 0
    fi
  done
}

cd "$folder" || exit 1
while read -r key value; do
  [[ $key != CapEff: ]] || capabilities=$value
done </proc/self/status
for tool in flock grep ln mkfifo rm setpriv timeout; do
  command -v "$tool" >/dev/null || {
    echo "guard: $tool is missing; install util-linux, coreutils and grep"
    exit 1
  }
done
# The daemons inherit the lock, so no daemon of an earlier guard runs once it is taken.
exec 9>guard.lock || exit 1
flock --timeout 5 9 || {
  echo "guard: another guard or its daemons use $folder"
  exit 1
}
for file in ????????; do [[ ! -L $file || ! $file -ef . ]] || rm -f "$file"; done
rm -f lease zserv {zebra,bgpd,bfdd}.{vty,pid,sock,obstacle,last}
: >empty.conf
echo "username $user nopassword" >vtysh.conf
mkfifo lease || exit 1
# shellcheck disable=SC2094 # the first open keeps the second from blocking
exec 4<>lease 3<lease
trap '' PIPE HUP
# A Pod's containers get SIGTERM together, and the speaker needs FRR to withdraw without loss.
trap 'terminated=yes' TERM INT
trap 'end_lease "the guard ends"' EXIT
serve
