package pawl

import (
	"encoding/json"
	"strings"
	"unicode/utf8"
)

const (
	chunkBytesMax = 64 << 10
	pieceBytes    = 8192                    // fit into a chunk, even with six bytes of JSON for each
	omittedChunk  = `{"pawl.omitted":true}` // readers get a gap
)

// encodeChunk returns the JSON of the chunks for a value that a handler streams.
func (r *reporter) encodeChunk(chunk any) ([]json.RawMessage, error) {
	text, isText := chunk.(string)
	if isText {
		whole := r.wholeCharacters(text)
		if whole == "" && text != "" {
			return nil, nil
		}
		text = strings.ToValidUTF8(whole, "\uFFFD")
		chunk = text
	}

	encoded, err := encodeRepaired(chunk)
	switch {
	case len(encoded) <= chunkBytesMax:
		return []json.RawMessage{encoded}, err
	case isText:
		return piecesOf(text), nil
	default:
		return []json.RawMessage{json.RawMessage(omittedChunk)}, nil
	}
}

// wholeCharacters completes the character in which the last text has ended, and keeps back the one
// in which this text ends.
func (r *reporter) wholeCharacters(text string) string {
	if r == nil {
		return text
	}
	r.mu.Lock()
	defer r.mu.Unlock()

	text, r.cut = r.cut+text, ""
	for start := max(len(text)-utf8.UTFMax+1, 0); start < len(text); start++ {
		if !utf8.FullRuneInString(text[start:]) {
			r.cut = strings.Clone(text[start:])
			return text[:start]
		}
	}
	return text
}

// piecesOf splits valid UTF-8 between characters.
func piecesOf(text string) (pieces []json.RawMessage) {
	for text != "" {
		end := min(len(text), pieceBytes)
		for end < len(text) && !utf8.RuneStart(text[end]) {
			end--
		}
		piece, _ := encode(text[:end])
		pieces, text = append(pieces, piece), text[end:]
	}
	return pieces
}
