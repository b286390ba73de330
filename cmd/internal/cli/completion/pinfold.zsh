#compdef pinfold
# Completes pinfold in zsh: commands, flags and their values; files where it may be anything.
_pinfold() {
	local -a candidates
	candidates=("${(@f)$("${words[1]}" complete -- "${(@)words[2,CURRENT]}" 2>/dev/null)}")
	if [[ -n "${candidates[*]}" ]]; then
		compadd -- "${candidates[@]}"
	else
		_files
	fi
}
if [[ "${funcstack[1]}" == _pinfold ]]; then # a file that zsh loads at the first completion
	_pinfold
else
	compdef _pinfold pinfold
fi
