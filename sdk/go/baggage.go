package pawl

import (
	"net/url"
	"sort"
	"strings"
)

// Baggage is the context of the caller that has started a run, in the format of the W3C header
// "baggage", such as "tenant=acme,user=a%20b".
type Baggage string

// EncodeBaggage returns the Baggage of a start request. The cluster rejects a start with more than
// 2,048 bytes of it, or with a name that is not an HTTP token.
func EncodeBaggage(values map[string]string) string {
	entries := make([]string, 0, len(values))
	for name, value := range values {
		if strings.ContainsAny(name, ",;= \t") {
			name = `"` + name + `"` // No token has a quote, so the name cannot pass for other entries.
		}
		entries = append(entries, name+"="+strings.ReplaceAll(url.QueryEscape(value), "+", "%20"))
	}

	sort.Strings(entries)
	return strings.Join(entries, ",")
}

// Get returns the value of an entry, or "".
func (b Baggage) Get(name string) string { return b.Map()[name] }

// Map returns a new map with the decoded entries, without their properties.
func (b Baggage) Map() map[string]string {
	values := map[string]string{}
	for _, entry := range strings.Split(string(b), ",") {
		entry, _, _ = strings.Cut(entry, ";")
		name, value, ok := strings.Cut(entry, "=")
		if !ok {
			continue
		}

		value = strings.TrimSpace(value)
		if decoded, err := url.PathUnescape(value); err == nil {
			value = strings.ToValidUTF8(decoded, "\uFFFD")
		}
		values[strings.TrimSpace(name)] = value
	}
	return values
}
