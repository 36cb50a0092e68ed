package pawl

import (
	"net"
	"net/netip"
	"net/url"
	"os"
	"strings"
)

// proxyFor returns the proxy that the environment specifies for a gateway, or nil.
// [net/http.ProxyFromEnvironment] differs from the other SDKs: it prefers the upper-case variables,
// applies them to subdomains of localhost, and ignores an invalid value.
func proxyFor(gateway *url.URL) (*url.URL, error) {
	variable := func(name string) string {
		return firstOf(os.Getenv(name), os.Getenv(strings.ToUpper(name)))
	}
	name := gateway.Scheme + "_proxy"
	text := variable(name)
	if text == "" || isExempt(gateway, "localhost,127.0.0.0/8,::1,"+variable("no_proxy")) {
		return nil, nil
	}
	if !strings.Contains(text, "://") {
		text = "http://" + text
	}
	// The text is not repeated, because it can contain a password.
	proxy, err := url.Parse(text)
	if err == nil && proxy.Host != "" {
		switch proxy.Scheme {
		case "http", "https", "socks5":
			return proxy, nil
		}
	}
	return nil, invalid(name + " must look like http://HOST:PORT; correct it or set no_proxy")
}

// isExempt reports whether a list in the format of no_proxy matches the gateway.
func isExempt(gateway *url.URL, list string) bool {
	host := strings.TrimSuffix(strings.ToLower(gateway.Hostname()), ".")
	port := firstOf(gateway.Port(), map[string]string{"http": "80", "https": "443"}[gateway.Scheme])
	address, _ := netip.ParseAddr(host)
	address = address.Unmap()
	for _, entry := range strings.Split(strings.ToLower(list), ",") {
		entry = strings.TrimSpace(entry)
		if block, err := netip.ParsePrefix(entry); entry == "*" || (err == nil && block.Contains(address)) {
			return true
		}
		if name, only, err := net.SplitHostPort(entry); err == nil && only == port {
			entry = name
		}
		entry = strings.Trim(entry, "[]*.")
		if address.IsValid() {
			if listed, _ := netip.ParseAddr(entry); listed == address {
				return true
			}
		} else if host == entry || strings.HasSuffix(host, "."+entry) {
			return true
		}
	}
	return false
}
