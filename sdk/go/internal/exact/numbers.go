package exact

import (
	"bytes"
	"fmt"
	"iter"
	"math"
	"strconv"
	"strings"
)

// A float64 keeps any number with this many digits.
const safeDigits = 15

// delicateNumbers yields the numbers of a valid JSON text, except short integers other than -0.
// Every value passes through here, so it does not split the text into tokens.
func delicateNumbers(text []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for at := 0; at < len(text); at++ {
			if text[at] == '"' {
				at = stringEnd(text, at) - 1
			} else if start := at; text[at] == '-' || isDigit(text[at]) {
				isInteger := true
				for at++; at < len(text) && !endsLiteral(text[at]); at++ {
					isInteger = isInteger && isDigit(text[at])
				}

				number := text[start:at]
				isPlain := isInteger && len(number) <= safeDigits && string(number) != "-0"
				if !isPlain && !yield(number) {
					return
				}
			}
		}
	}
}

func isDigit(char byte) bool { return char >= '0' && char <= '9' }

// CheckNumbers takes the output of json.Marshal, and rejects a number that pawl would round. pawl
// stores a number as a 64-bit integer or as a float64.
func CheckNumbers(text []byte) error {
	for token := range delicateNumbers(text) {
		if (len(token) > safeDigits || bytes.ContainsAny(token, "eE")) && !survives(string(token)) {
			return fmt.Errorf("the number %.40s does not fit into 64 bits; send it as a string", token)
		}
	}
	return nil
}

// MayBeRespelled reports whether pawl may store a number of a JSON text in another spelling, such as
// 9.9 for 9.90. A json.Number or a decimal type can tell the two apart.
func MayBeRespelled(text []byte) bool {
	for token := range delicateNumbers(text) {
		number := bytes.TrimPrefix(token, []byte("-"))
		isPadded := bytes.IndexByte(number, '.') >= 0 && number[len(number)-1] == '0'
		isTiny := bytes.HasPrefix(number, []byte("0.0000"))
		if isPadded || isTiny || bytes.ContainsAny(number, "eE") || string(token) == "-0" {
			return true
		}
		if len(number) > safeDigits && !keepsDigits(string(token)) {
			return true
		}
	}
	return false
}

// keepsDigits reports whether pawl prints a long number with the same digits, and no exponent.
func keepsDigits(number string) bool {
	if _, err := strconv.ParseInt(number, 10, 64); err == nil {
		return true
	}
	real, _ := strconv.ParseFloat(number, 64)
	return math.Abs(real) < 1e15 && digits(number) == digits(printed(real))
}

func survives(number string) bool {
	real, err := strconv.ParseFloat(number, 64)
	if err != nil {
		return false
	}
	if digits(number) == digits(strconv.FormatFloat(real, 'e', -1, 64)) {
		return true
	}
	_, signed := strconv.ParseInt(number, 10, 64)
	_, unsigned := strconv.ParseUint(number, 10, 64)
	return signed == nil || unsigned == nil || digits(number) == digits(printed(real))
}

// printed returns the digits that pawl prints. At a power of two, they are not always the shortest.
func printed(real float64) string {
	for decimals := safeDigits - 1; ; decimals++ {
		text := strconv.FormatFloat(real, 'e', decimals, 64)
		if parsed, _ := strconv.ParseFloat(text, 64); parsed == real {
			return text
		}
	}
}

// digits returns the significant digits of a number.
func digits(number string) string {
	mantissa, _, _ := strings.Cut(strings.ToLower(number), "e")
	return strings.Trim(strings.Replace(mantissa, ".", "", 1), "-0")
}
