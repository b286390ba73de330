# shellcheck shell=bash
# The runner of .ci/release and .ci/soak. They declare their steps with `plan` and then call `run_plan "$@"`.

names=()
declare -A limits commands
suite=${0##*/}
session=

usage() {
	cat <<END
Usage: [SEED=n] .ci/$suite [--resume] [--table] [STEP...]

Runs the steps that have not passed on this commit with this seed, and continues after a failure. The default seed changes daily.
Logs and results are in build/$suite/SEED. Delete that directory to start again.

  STEP...   Run only these steps, even if they have passed.
  --resume  Continue after a fix: use the last run's seed, and also skip the steps that passed on other commits.
  --table   Print the last run's results, and run nothing.

Steps and their timeouts:
END
	for name in "${names[@]}"; do printf '  %-20s %4s  %s\n' "$name" "${limits[$name]}" "${commands[$name]}"; done
}

# plan NAME TIMEOUT COMMAND declares a step. TIMEOUT is a duration such as 10m, and COMMAND is a line of bash.
plan() {
	names+=("$1")
	limits[$1]=$2
	commands[$1]=$3
}

# current_commit ends with + if there are uncommitted changes.
current_commit() {
	echo "$(git rev-parse --short=8 HEAD)$(if [ -n "$(git status --porcelain)" ]; then echo +; fi)"
}

# load NAME sets result, seconds and commit to those of the step's last run.
load() {
	result=pending seconds=0 commit=-
	if [ -f "$state/$1.result" ]; then read -r result seconds commit <"$state/$1.result"; fi
}

# stop_session ends the processes that the running step has started. Unlike a process group, a session includes background jobs and browsers.
stop_session() {
	local deadline=$((SECONDS + 10))
	if [ -n "$session" ] && pkill -TERM --session "$session"; then
		while [ $SECONDS -lt $deadline ] && pgrep --session "$session" --runstates R,S,D >/dev/null; do sleep 0.1; done
		pkill -KILL --session "$session" || true
	fi
	session=
}

run_step() {
	local name=$1 start=$SECONDS log=$state/$1.log status=0 result commit
	commit=$(current_commit)
	echo "== $name: ${commands[$name]}"
	echo "INTERRUPTED 0 $commit" >"$state/$name.result"
	# Bash makes background commands ignore SIGINT and SIGQUIT, but tests send those signals to their programs.
	env --default-signal=INT,QUIT setsid timeout --verbose --kill-after 10 "${limits[$name]}" bash -euo pipefail -c "${commands[$name]}" \
		</dev/null >"$log" 2>&1 &
	session=$!
	wait "$session" || status=$?
	stop_session
	case $status in
	0) result=passed ;;
	124) result=TIMEOUT ;;
	*) result=FAILED ;;
	esac
	echo "$result $((SECONDS - start)) $commit" >"$state/$name.result"
	if [ $status != 0 ]; then tail -n 30 "$log"; fi
	echo "== $name: $result after $((SECONDS - start)) s"
	return $status
}

print_table() {
	local name result seconds commit log total=0 passed=0
	printf '\n%-20s %7s  %-11s  %s\n' Step Time Result Commit
	for name in "${names[@]}"; do
		load "$name"
		total=$((total + seconds))
		case $result in
		passed) log='' passed=$((passed + 1)) ;;
		pending) log='' ;;
		*) log="  $state/$name.log" ;;
		esac
		printf '%-20s %4d:%02d  %-11s  %s%s\n' "$name" $((seconds / 60)) $((seconds % 60)) "$result" "$commit" "$log"
	done
	printf '%-20s %4d:%02d  %d of %d passed with SEED=%s\n' total $((total / 60)) $((total % 60)) $passed ${#names[@]} "$SEED"
}

# has_passed NAME reports whether the step can be skipped. Uncommitted changes may differ between runs, so they match no result.
has_passed() {
	local result seconds commit
	load "$1"
	[ "$result" = passed ] && { $resume || [[ $commit == "$(current_commit)" && $commit != *+ ]]; }
}

run_plan() {
	local name chosen=() table=false failed=0
	resume=false
	for name; do
		case $name in
		--resume) resume=true ;;
		--table) table=true ;;
		-h | --help) usage && return ;;
		*)
			if [ -z "${commands[$name]-}" ]; then
				echo "$suite: unknown step or option $name; see .ci/$suite --help" >&2
				return 2
			fi
			chosen+=("$name")
			;;
		esac
	done

	if [ -z "${SEED-}" ] && { $resume || $table; } && [ -f "build/$suite/seed" ]; then SEED=$(<"build/$suite/seed"); fi
	# Simulations use consecutive seeds, so the zeros keep two days from overlapping.
	export SEED=${SEED:-$(date -u +%y%j00000)}
	state=build/$suite/$SEED
	if $table; then print_table && return; fi
	mkdir -p "$state"
	echo "$SEED" >"build/$suite/seed"
	echo "SEED=$SEED; logs are in $state"

	unset MAKEFLAGS # the calling make's variables would override those that the steps set
	trap 'stop_session; print_table' EXIT
	trap 'exit 130' HUP INT TERM
	if [ ${#chosen[@]} = 0 ]; then
		for name in "${names[@]}"; do has_passed "$name" || chosen+=("$name"); done
	fi
	for name in "${chosen[@]}"; do run_step "$name" || failed=1; done
	return $failed
}
