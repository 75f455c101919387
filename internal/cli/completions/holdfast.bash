# Completion of holdfast for bash. In ~/.bashrc: source <(holdfast completion bash)

_holdfast() {
	local word flag=
	[[ $2 == --*=* ]] && flag=${2%%=*}= # if = was taken out of COMP_WORDBREAKS
	COMPREPLY=()
	while IFS=$'\t' read -r word _; do
		if [[ $word == :files ]]; then
			compopt -o default
		else
			COMPREPLY+=("$flag$word")
		fi
	done < <(printf %s "${COMP_LINE:0:COMP_POINT}" | "${1/#\~\//$HOME/}" complete 2> /dev/null)
}

complete -F _holdfast holdfast
