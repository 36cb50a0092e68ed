package pawl

import (
	"bufio"
	"bytes"
	"io"
	"net/http"
	"strconv"
)

// responseHead is what a call needs of the status line and the header fields.
type responseHead struct {
	status     int
	retryAfter string
	closes     bool // the connection cannot be used again
}

// readResponse reads a whole response, and replaces the content of body.
func readResponse(reader *bufio.Reader, body *[]byte) (responseHead, error) {
	if _, err := reader.Peek(1); err != nil {
		return responseHead{}, err
	}
	received, _ := reader.Peek(reader.Buffered())
	if headBytes, length := plainSuccess(received); headBytes > 0 {
		_, _ = reader.Discard(headBytes)
		if cap(*body) < length {
			*body = make([]byte, length)
		}
		*body = (*body)[:length]
		_, err := io.ReadFull(reader, *body)
		return responseHead{status: http.StatusOK}, err
	}
	for {
		response, err := http.ReadResponse(reader, nil)
		if err != nil {
			return responseHead{}, err
		}
		if response.StatusCode >= http.StatusOK {
			content := bytes.NewBuffer((*body)[:0])
			_, err = content.ReadFrom(response.Body)
			*body = content.Bytes()
			head := responseHead{response.StatusCode, response.Header.Get("Retry-After"), response.Close}
			return head, err
		}
	}
}

// plainSuccess recognises the usual head without allocating: status 200, one Content-Length, and no
// other field that affects the framing or the connection. For any other text, headBytes is 0.
func plainSuccess(text []byte) (headBytes, length int) {
	const statusLine, lineEnd = "HTTP/1.1 200 OK\r\n", "\r\n"
	if !bytes.HasPrefix(text, []byte(statusLine)) {
		return 0, 0
	}
	hasLength := false
	for rest := text[len(statusLine):]; ; {
		line, after, isComplete := bytes.Cut(rest, []byte(lineEnd))
		if rest = after; isComplete && hasLength && len(line) == 0 {
			return len(text) - len(rest), length
		}
		name, value, isField := bytes.Cut(line, []byte(": "))
		is := func(wanted string) bool {
			return len(name) == len(wanted) && bytes.EqualFold(name, []byte(wanted))
		}
		if !isComplete || !isField || is("Connection") || is("Transfer-Encoding") {
			return 0, 0
		}
		if is("Content-Length") {
			number, err := strconv.ParseUint(string(value), 10, 24)
			if err != nil || hasLength {
				return 0, 0
			}
			length, hasLength = int(number), true
		}
	}
}
