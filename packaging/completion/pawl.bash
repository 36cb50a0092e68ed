# shellcheck shell=bash
# Completion of pawl for bash. The program computes the candidates from its command table.

_pawl() {
    local words=() line=${COMP_LINE:0:COMP_POINT} word candidate
    # bash splits --output=json and host:4770; join the parts that no space separates.
    for word in "${COMP_WORDS[@]:0:COMP_CWORD+1}"; do
        [[ $line == [[:space:]]* || ${#words[@]} == 0 ]] && words+=('')
        line=${line#"${line%%[![:space:]]*}"}
        words[${#words[@]} - 1]+=${line:0:${#word}}
        line=${line:${#word}}
    done
    local typed=${words[${#words[@]} - 1]}
    COMPREPLY=()
    while IFS=$'\t' read -r candidate _; do
        if [[ $candidate == :files ]]; then
            compopt -o default
        else
            COMPREPLY+=("${candidate#"${typed%"$2"}"}")
        fi
    done < <("${1/#\~\//$HOME/}" --complete "${words[@]:1}" 2>/dev/null)
}

complete -F _pawl pawl
