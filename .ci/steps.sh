# shellcheck shell=bash
# Functions for the steps of .ci/run, and for installing packages.

timings=
running=
background=

# step NAME COMMAND... runs a command and prints how long it took.
step() {
	local start=$SECONDS
	running=$1
	shift
	echo "== $running"
	"$@"
	echo "== $running took $((SECONDS - start)) s"
	printf -v timings '%s%6d s  %s\n' "$timings" $((SECONDS - start)) "$running"
	running=
}

# start_background COMMAND... runs steps at a low priority, so that they use the CPU while other steps wait.
start_background() {
	background_log=$(mktemp)
	set -m # gives them a process group
	run_in_background "$@" </dev/null >"$background_log" 2>&1 &
	background=$!
	set +m
}

run_in_background() {
	timings=
	trap summary EXIT
	renice 10 -p $BASHPID >/dev/null
	"$@"
}

# finish_background waits for the background steps, prints their output and fails if one of them did.
finish_background() {
	local status=0
	wait "$background" || status=$?
	background=
	cat "$background_log"
	rm "$background_log"
	return $status
}

summary() {
	if [ -n "$background" ]; then
		kill -- "-$background" 2>/dev/null || true
		finish_background || true
	fi
	printf '\n%s%6d s  total\n' "$timings" "$SECONDS"
	if [ -n "$running" ]; then echo "FAILED: $running"; fi
}
trap summary EXIT

installed() {
	[ "$(dpkg-query --show --showformat '${db:Status-Status}\n' "$@" 2>&1 | sort -u)" = installed ]
}

# install_packages PACKAGE... installs Debian packages if any is missing. It fails if that would remove another, such as a mail server.
install_packages() {
	if installed "$@"; then return; fi
	if [ "$EUID" != 0 ]; then
		echo "Debian packages are missing. Run: sudo apt-get install --no-install-recommends $*" >&2
		return 1
	fi
	apt-get update
	DEBIAN_FRONTEND=noninteractive apt-get install -y --no-remove --no-install-recommends "$@"
}

# install_servers PACKAGE... installs servers without leaving them running. Debian starts each one, but the tests start their own.
install_servers() {
	for server in "$@"; do
		if ! installed "$server"; then
			install_packages "$server"
			service "$server" stop || true
			update-rc.d "$server" disable || true
		fi
	done
}

# install_long_test_packages installs what .ci/release and .ci/soak need besides the packages of .ci/run.
install_long_test_packages() {
	install_packages ca-certificates systemd openssl rpm man-db zip iptables iproute2 e2fsprogs util-linux firefox-esr
	install_servers postgresql redis-server opensmtpd
}
