# Auth0.
# - Create a regular web application with the callback URL below, and the logout URL
#   https://pawl.example.com/
# - Create an API with the identifier in `audience`, and the permission start:workflows.
# - In a post-login action, copy the user's roles into the ID token's claim below.
# - In the tenant's settings, enable "RP-Initiated Logout End Session Endpoint Discovery".
issuers:
  - url: https://example.eu.auth0.com/ # with the final slash
    audience: https://pawl.example.com/v1
    name: 'sso:${ .sub }'
    groups: ${ .["https://pawl.example.com/roles"] }
    login:
      label: Auth0
      clientId: CLIENT_ID
      redirectUrl: https://pawl.example.com/v1/sso/callback
      clientSecret: { file: client-secret }
      logout: true
    rules:
      - if: ${ any(.["https://pawl.example.com/roles"][]?; . == "finance") }
        can: [ shop/work ]
      - if: ${ any(.scope // "" | split(" ")[]; . == "start:workflows") }
        can: [ shop/start ]
