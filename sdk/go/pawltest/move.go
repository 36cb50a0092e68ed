package pawltest

import (
	"regexp"
	"strings"
)

var (
	namespaceMember = regexp.MustCompile(`(["']?\bnamespace["']?\s*:\s*["']?)([\w.-]+)`)
	lastKey         = regexp.MustCompile(`["']?([\w.-]+)["']?\s*:\s*(&\S+\s*)?$`)
	stringOrComment = regexp.MustCompile(`(?m)"(\\.|[^"\\\n])*"|'[^'\n]*'|(^|[ \t])#.*`)
)

// moveDefinition changes the namespace in the YAML or JSON text of a definition.
func moveDefinition(source, namespace string) string {
	// Positions in this text are those of the source.
	text := stringOrComment.ReplaceAllStringFunc(source, blankComment)
	var original string
	var members [][]int
	for _, member := range namespaceMember.FindAllStringSubmatchIndex(text, -1) {
		parent, at := parentKey(text, member[0])
		if grandparent, _ := parentKey(text, at); parent == "document" && grandparent == "" {
			original, members = text[member[4]:member[5]], append(members, member)
		} else if parent == "workflow" && grandparent == "run" {
			members = append(members, member)
		}
	}
	for i := len(members) - 1; i >= 0; i-- {
		if start, end := members[i][4], members[i][5]; text[start:end] == original {
			source = source[:start] + namespace + source[end:]
		}
	}
	return source
}

// blankComment replaces a comment with spaces, and keeps a quoted string.
func blankComment(match string) string {
	if strings.ContainsAny(match[:1], `"'`) {
		return match
	}
	return strings.Repeat(" ", len(match))
}

// parentKey returns the key of the mapping that has a key at this position, and its position.
func parentKey(text string, at int) (string, int) {
	before := strings.TrimRight(text[:at], " \t\r\n")
	if strings.HasSuffix(before, "{") || strings.HasSuffix(before, ",") {
		for depth := 1; depth > 0 && before != ""; before = before[:len(before)-1] {
			switch before[len(before)-1] {
			case '}':
				depth++
			case '{':
				depth--
			}
		}
		return keyAtEnd(before)
	}
	start := strings.LastIndexByte(text[:at], '\n') + 1
	for column := at - start; start > 0; {
		end := start - 1
		start = strings.LastIndexByte(text[:end], '\n') + 1
		line := strings.TrimRight(text[start:end], " \t\r")
		if content := strings.TrimLeft(line, " -"); content != "" && len(line)-len(content) < column {
			return keyAtEnd(text[:end])
		}
	}
	return "", 0
}

func keyAtEnd(text string) (string, int) {
	if key := lastKey.FindStringSubmatchIndex(text); key != nil {
		return text[key[2]:key[3]], key[0]
	}
	return "", 0
}
