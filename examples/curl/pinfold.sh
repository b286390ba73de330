# What a program needs that speaks to a gateway with curl, openssl and the tools of GNU: day.sh and card.sh begin with it. Their arguments
# are where the gateway serves JSON over HTTP, and the file of an operator's token that registers pins.
# docs/reference/clients.md explains each step.
gateway=${1:-http://127.0.0.1:7480}
operator=$(<"${2:-pinfold-data/keys/operator.token}")
keys=$(mktemp -d)
watching=
trap 'kill $watching 2>/dev/null || true; rm -rf "$keys"' EXIT

# Bytes are hex digits here, until they leave.
hex() { od -An -v -tx1 | tr -d ' \n'; }
bytes() { printf '%b' "$(sed 's/../\\x&/g' <<<"$1")"; }
text() { bytes "$1" | base64 -w 0; }
url() { basenc --base64url -w 0 | tr -d =; }
random() { head -c 16 /dev/urandom; }

# call METHOD REQUEST [TOKEN] makes a call, and prints the answer.
call() {
	curl --silent --show-error --fail-with-body --json "$2" ${3:+--oauth2-bearer "$3"} "$gateway/pinfold.gateway.v1.$1"
}

# field NAME prints the first field of that name in an answer.
field() { grep -oE "\"$1\": *(\"[^\"]*\"|[0-9]+)" | head -1 | sed -E 's/^"[^"]*": *"?([^"]*)"?$/\1/'; }

# A key is a file. Its public part is 32 bytes, and the first 8 of their SHA-256 are the id of a pin.
declare -A public id
make_key() {
	openssl genpkey -algorithm ed25519 -out "$keys/$1"
	public[$1]=$(openssl pkey -in "$keys/$1" -pubout -outform DER | tail -c 32 | hex)
	id[$1]=$(bytes "${public[$1]}" | sha256sum | head -c 16)
}
sign() { openssl pkeyutl -sign -inkey "$keys/$1" -rawin -in "$keys/signed" | hex; }

# pin_signs PIN STATEMENT prints both, as a part of a request.
pin_signs() {
	bytes "$2" >"$keys/signed"
	printf '"statement":"%s","signature":"%s"' "$(text "$2")" "$(text "$(sign "$1")")"
}
now() { printf %016x "$(date +%s%3N)"; }

# An app signs compact JWS, which hold its public key.
jwk() { printf '{"kty":"OKP","crv":"Ed25519","x":"%s"}' "$(bytes "${public[$1]}" | url)"; }
app_signs() {
	printf %s "$(printf '{"alg":"EdDSA","typ":"%s","jwk":%s}' "$2" "$(jwk "$1")" | url).$(printf %s "$3" | url)" >"$keys/signed"
	printf %s "$(<"$keys/signed").$(bytes "$(sign "$1")" | url)"
}

# enter PIN pairs a new pin with a new wearer, and opens a session.
session=
enter() {
	local begun challenge open
	make_key "app-$1"
	begun=$(call GatewayService/BeginPairing "{\"pin\":\"${id[$1]}\",\"appKey\":\"$(jwk "app-$1" | sed 's/"/\\"/g')\"}")
	challenge=$(field challenge <<<"$begun" | base64 -d | hex)
	open=$(app_signs "app-$1" pinfold-open "{\"iss\":\"$(field games <<<"$begun")\",\"challenge\":\"$(bytes "$challenge" | url)\"}")
	session=$(call GatewayService/PairPin "{\"ticket\":\"$(field ticket <<<"$begun")\",\"open\":\"$open\",$(
		pin_signs "$1" "50465031${id[$1]}$challenge$(now)" # PFP1
	)}")
}

# half PIN NONCE PEER NONCE COUNTER prints what a pin signs of a tap.
half() {
	pin_signs "$1" "50464831${id[$1]}${id[$3]}$2$4$(printf %08x "$5")$(now)0003000000000000" # PFH1
}

# register PIN... makes pins, which the operators register.
register() {
	local pin list=
	for pin; do
		make_key "$pin"
		list+="${list:+,}{\"pin\":\"${id[$pin]}\",\"publicKey\":\"$(text "${public[$pin]}")\"}"
	done
	call OperatorService/RegisterPins "{\"pins\":[$list]}" "$operator" >/dev/null
}
