package pawl

import (
	"context"
	"os"
	"strings"
)

// TokenSource supplies a token that can change. It is called before each call and each poll,
// possibly concurrently, so a slow source must cache its token.
type TokenSource interface {
	Token(ctx context.Context) (string, error)
}

// TokenFunc is a function that serves as a [TokenSource].
type TokenFunc func(ctx context.Context) (string, error)

// Token calls f.
func (f TokenFunc) Token(ctx context.Context) (string, error) { return f(ctx) }

// tokens is the credential of a connection: a fixed token, or a source.
type tokens struct {
	fixed  string
	source TokenSource
	origin string // names the source in errors
}

// trimToken removes the white space and the byte order mark that editors add.
func trimToken(text string) string {
	return strings.TrimSpace(strings.TrimPrefix(strings.TrimSpace(text), "\uFEFF"))
}

func (c Connection) tokens() (tokens, error) {
	given, path := trimToken(c.Token), os.Getenv("PAWL_TOKEN_FILE")
	if c.TokenSource != nil {
		if given != "" {
			return tokens{}, invalid("set either Connection.Token or Connection.TokenSource")
		}
		return tokens{source: c.TokenSource, origin: "Connection.TokenSource"}, nil
	}
	if token := firstOf(given, trimToken(os.Getenv("PAWL_TOKEN"))); token != "" {
		if !isPrintable(token) {
			return tokens{}, invalid("the token contains invalid characters")
		}
		return tokens{fixed: token}, nil
	}
	if path == "" {
		return tokens{}, invalid(
			"no token; set PAWL_TOKEN (see pawl auth token), PAWL_TOKEN_FILE or Connection.Token")
	}
	file := tokens{origin: "the token file " + path}
	file.source = TokenFunc(func(context.Context) (string, error) {
		content, err := os.ReadFile(path)
		return string(content), err
	})
	if _, failure := file.get(context.Background()); failure != nil {
		return tokens{}, failure
	}
	return file, nil
}

func (t tokens) get(ctx context.Context) (string, *Error) {
	if t.source == nil {
		return t.fixed, nil
	}
	text, err := t.source.Token(ctx)
	switch token := trimToken(text); {
	case err != nil:
		return "", invalidBecause("cannot read "+t.origin, err)
	case token == "":
		return "", invalid(t.origin + " is empty")
	case !isPrintable(token):
		return "", invalid(t.origin + " contains invalid characters")
	default:
		return token, nil
	}
}
