"""Which forward proxy the environment names for a gateway."""

import ipaddress
import re
import urllib.parse
import urllib.request

_LOOPBACK = ["localhost", "127.0.0.0/8", "::1", "::ffff:127.0.0.0/104"]


def _matches(entry: str, host: str, port: int) -> bool:
    if found := re.fullmatch(r"(\[.*\]|[^:]*):(\d+)", entry):
        return int(found[2]) == port and _matches(found[1], host, port)
    try:
        return ipaddress.ip_address(host) in ipaddress.ip_network(entry.strip("[]"), strict=False)
    except ValueError:
        domain = entry.removeprefix("*").strip(".")
        return entry == "*" or (bool(domain) and f".{host.rstrip('.')}".endswith(f".{domain}"))


def proxy_for(scheme: str, host: str, port: int) -> str | None:
    """Return the URL of the proxy, or None for a direct connection."""
    variables = urllib.request.getproxies_environment()
    exempt = _LOOPBACK + variables.get("no", "").lower().replace(",", " ").split()
    url = variables.get(scheme)
    if not url or any(_matches(entry, host, port) for entry in exempt):
        return None
    url = url if "://" in url else f"http://{url}"
    try:
        parts = urllib.parse.urlsplit(url)
        if parts.scheme in ("http", "https") and parts.hostname and parts.port != 0:
            return url
    except ValueError:
        pass
    # The message does not repeat the value, which can hold a password.
    raise ValueError(f"{scheme}_proxy must be the http:// or https:// address of a proxy; "
                     f"correct it, or add {host} to no_proxy")
