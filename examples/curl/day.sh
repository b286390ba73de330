#!/usr/bin/env bash
# A day at the Games with curl, openssl and the tools of GNU: a wearer meets five people, and shows the background that they unlock.
# It needs a gateway such as that of `pinfold up`. docs/reference/clients.md explains each step.
#
#   examples/curl/day.sh [http://127.0.0.1:7480 [pinfold-data/keys/operator.token]]
set -euo pipefail
. "$(dirname "$0")/pinfold.sh"

# face prints the next message of the watch: a byte of flags, four of length, JSON.
face() { head -c "$((16#$(head -c 5 <&3 | tail -c 4 | hex)))" <&3; }

pins=(own friend1 friend2 friend3 friend4 friend5)
register "${pins[@]}"

for pin in "${pins[@]:1}" own; do enter "$pin"; done
token=$(field accessToken <<<"$session")

printf '\0\0\0\0\2{}' >"$keys/request" # {} as a message of a stream: see face
exec 3< <(exec curl --silent --no-buffer --oauth2-bearer "$token" --header 'Content-Type: application/connect+json' \
	--data-binary @"$keys/request" "$gateway/pinfold.gateway.v1.GatewayService/WatchFace")
watching=$!
echo "friends $(face | field friends)"

halves= count=0
for pin in "${pins[@]:1}"; do
	a=$(random | hex) b=$(random | hex) count=$((count + 1))
	halves+="${halves:+,}{$(half own "$a" "$pin" "$b" "$count")},{$(half "$pin" "$b" own "$a" 1)}"
done
seq=$(call GatewayService/Deliver "{\"statements\":[$halves]}" "$token" | field seq)
friends=0
while [ "$friends" != 5 ]; do
	friends=$(face | field friends) # it comes as it changes
	echo "friends $friends"
done

unlocked=$(call GatewayService/GetAwards "{\"minSeq\":\"$seq\"}" "$token" | grep -oE '"backgrounds": *\[[^]]*' | field background)
seq=$(call GatewayService/ChooseBackground "{\"background\":\"$unlocked\"}" "$token" | field seq)

games=$(call GatewayService/GetGames '{}') # this machine's clock may be wrong
renewal=$(app_signs app-own pinfold-renew "{\"iss\":\"$(field games <<<"$games")\",\"epoch\":$(field epoch <<<"$games"),\"sid\":\"$(
	field id <<<"$session")\",\"random\":\"$(random | url)\",\"iat\":$(($(field timeMs <<<"$games") / 1000))}")
token=$(call GatewayService/RenewSession "{\"renewal\":\"$renewal\"}" | field accessToken)

face=$(call GatewayService/GetFace "{\"minSeq\":\"$seq\"}" "$token")
next=$(grep -oE '"nextBackground": *\{[^}]*' <<<"$face")
echo "friends $(field friends <<<"$face"), background $(field background <<<"$face"), next $(field background <<<"$next") with $(field friendsMore <<<"$next") more"
