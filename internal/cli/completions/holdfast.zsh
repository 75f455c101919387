#compdef holdfast
# Completion of holdfast for zsh. In ~/.zshrc, after compinit: source <(holdfast completion zsh)

_holdfast() {
	local program=${(Q)words[1]}
	local -a candidates
	candidates=(${(f)"$(print -rn -- "${words[1,CURRENT-1]} $PREFIX" | ${program/#\~\//$HOME/} complete 2> /dev/null)"})
	compset -P 1 '--*='
	if [[ $candidates[1] == :files ]]; then
		_files
	else
		candidates=(${candidates/$'\t'/:})
		_describe holdfast candidates
	fi
}

if [[ $funcstack[1] == _holdfast ]]; then # loaded from fpath
	_holdfast "$@"
else
	compdef _holdfast holdfast
fi
