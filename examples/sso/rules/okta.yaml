# Okta, with a custom authorization server.
# - Create a web application with the sign-in redirect URI below, and the sign-out redirect URI
#   https://pawl.example.com/
# - On the server, add the scope workflows.start, and the claim `groups` for "Userinfo/id_token
#   request". That keeps the ID token small enough for the logout.
issuers:
  - url: https://example.okta.com/oauth2/default
    audience: api://default
    # The access token of a person has `uid`, and may have another `sub` than the login. It gets no
    # name, because the person would otherwise have two identities.
    name: 'sso:${ select(.uid == null) | .sub }'
    groups: ${ .groups }
    login:
      label: Okta
      clientId: CLIENT_ID
      redirectUrl: https://pawl.example.com/v1/sso/callback
      clientSecret: { file: client-secret }
      userInfo: true
      logout: true
    rules:
      - if: ${ any(.groups[]?; . == "finance") }
        can: [ shop/work ]
      - if: ${ any(.scp[]?; . == "workflows.start") }
        can: [ shop/start ]
