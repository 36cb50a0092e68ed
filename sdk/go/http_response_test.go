package pawl

import (
	"bufio"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestResponsesAreReadAlikeInOneOrManyParts(t *testing.T) {
	const ok = "HTTP/1.1 200 OK\r\n"
	plain, closing := responseHead{status: 200}, responseHead{status: 200, closes: true}
	for text, want := range map[string]responseHead{
		ok + "Date: x\r\ncontent-length: 2\r\n\r\n{}":                        plain,
		ok + "Content-Length:2\r\n\r\n{}":                                    plain,
		ok + "Transfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n":        plain,
		"HTTP/1.1 100 Continue\r\n\r\n" + ok + "Content-Length: 2\r\n\r\n{}": plain,
		ok + "Content-Length: 2\r\nCONNECTION: close\r\n\r\n{}":              closing,
		ok + "\r\n{}": closing,
		"HTTP/1.1 429 Busy\r\nRetry-After: 3\r\nContent-Length: 2\r\n\r\n{}": {429, "3", false},
	} {
		for _, input := range []io.Reader{
			strings.NewReader(text), iotest.OneByteReader(strings.NewReader(text)),
		} {
			body := []byte("the request")
			head, err := readResponse(bufio.NewReader(input), &body)
			if err != nil || head != want || string(body) != "{}" {
				t.Errorf("%q: got %+v, %q, %v", text, head, body, err)
			}
		}
	}
	for _, text := range []string{
		"", ok, ok + "Content-Length: 3\r\n\r\n{}", ok + "Content-Length: -2\r\n\r\n{}",
		ok + "Content-Length: 1\r\nContent-Length: 2\r\n\r\n{}",
	} {
		if _, err := readResponse(bufio.NewReader(strings.NewReader(text)), new([]byte)); err == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}
