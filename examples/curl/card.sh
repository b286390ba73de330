#!/usr/bin/env bash
# The life of a card with curl, openssl and the tools of GNU: Alice says who she is, and takes it back, and it prints what Bob sees of
# that each time. It needs a gateway such as that of `pinfold up`. docs/reference/clients.md explains each step.
#
#   examples/curl/card.sh [http://127.0.0.1:7480 [pinfold-data/keys/operator.token]]
set -euo pipefail
. "$(dirname "$0")/pinfold.sh"

register alice bob
enter bob
bob=$(field accessToken <<<"$session") his=$(field wearer <<<"$session")
enter alice
alice=$(field accessToken <<<"$session") hers=$(field wearer <<<"$session")

# tap has the pins tap. Where the log has it, is the name of the friendship.
count=0 friendship=0
tap() {
	local a b
	a=$(random | hex) b=$(random | hex) count=$((count + 1))
	friendship=$(call GatewayService/Deliver "{\"statements\":[{$(half alice "$a" bob "$b" "$count")},{$(half bob "$b" alice "$a" "$count")}]}" "$alice" | field seq)
}

# card NAME GHOST replaces her card, as a whole.
version=0
card() {
	version=$(call GatewayService/SetCard "{\"card\":{\"name\":{\"text\":\"$1\",\"audience\":\"AUDIENCE_FRIENDS\"},\"ghost\":$2},\"replaces\":\"$version\"}" "$alice" | field version)
}

# sees STEP prints what he sees of her card then.
sees() {
	local card name
	card=$(call GatewayService/GetCard "{\"wearer\":\"$hers\",\"minSeq\":\"$friendship\"}" "$bob" 2>"$keys/failed") || grep -q NOT_FRIENDS <<<"$card"
	name=$(field name <<<"$card" || true)
	case $card in *NOT_FRIENDS*) name="no friend" ;; esac
	echo "$1: Bob sees ${name:-nothing}"
}

card Alice false
sees set
tap
sees friends
card "Alice L." false
sees changed
card "Alice L." true
sees "ghost mode"
card "Alice L." false
sees "no ghost"

# With the counter of her pin, a tap from before that is delivered later changes nothing.
call GatewayService/Unfriend "{\"friendship\":\"$friendship\",\"counter\":$count}" "$alice" >/dev/null
sees unfriended
tap
sees "friends again"
block=$(call GatewayService/Block "{\"wearer\":\"$his\",\"counter\":$count}" "$alice" | field lastBlock)
sees blocked
call GatewayService/Unblock "{\"wearer\":\"$his\",\"after\":\"$block\"}" "$alice" >/dev/null
sees unblocked
tap
sees "friends again"

# What cannot be taken back, her app signs for.
games=$(call GatewayService/GetGames '{}')
consent=$(app_signs app-alice pinfold-consent "{\"iss\":\"$(field games <<<"$games")\",\"epoch\":$(field epoch <<<"$games"),\"sid\":\"$(
	field id <<<"$session")\",\"act\":\"erase\",\"target\":\"$hers\",\"iat\":$(($(field timeMs <<<"$games") / 1000))}")
call GatewayService/EraseMe "{\"consent\":\"$consent\"}" "$alice" >/dev/null
sees erased
