# shellcheck shell=bash
# Functions shared by .ci/run and .ci/release.

timings=
running=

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

summary() {
	printf '\n%s%6d s  total\n' "$timings" "$SECONDS"
	if [ -n "$running" ]; then echo "FAILED: $running"; fi
}
trap summary EXIT

installed() {
	[ "$(dpkg-query --show --showformat '${db:Status-Status}\n' "$@" 2>&1 | sort -u)" = installed ]
}

# install_packages PACKAGE... installs Debian packages if any is missing.
install_packages() {
	if installed "$@"; then return; fi
	if [ "$EUID" != 0 ]; then
		echo "Debian packages are missing. Run: sudo apt-get install --no-install-recommends $*" >&2
		return 1
	fi
	apt-get update
	DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends "$@"
}

# install_servers PACKAGE... installs servers without leaving them running. Debian starts each one, but the tests start their own.
install_servers() {
	for server in "$@"; do
		if ! installed "$server"; then
			install_packages "$server"
			service "$server" stop || true
		fi
	done
}
