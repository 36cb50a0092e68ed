#compdef pawl
# Completion of pawl for zsh. The program computes the candidates from its command table.

local line result=1 has_files=0
local -a candidates
for line in ${(f)"$(${(Q)~words[1]} --complete "${(@Q)words[2,CURRENT-1]}" "${(Q)PREFIX}" \
                    2>/dev/null)"}; do
    if [[ $line == :files ]]; then
        has_files=1
    else
        candidates+=("${line/$'\t'/:}")
    fi
done
_describe -t values 'pawl argument' candidates && result=0
if ((has_files)); then
    compset -P '--[^=]#='
    _files && result=0
fi
return result
