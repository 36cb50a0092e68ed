# Microsoft Entra ID. Use one app registration for people and services, because `sub` differs
# between registrations. In it:
# - add the web redirect URIs https://pawl.example.com/v1/sso/callback and https://pawl.example.com/
# - add the groups claim, the delegated permission User.Read, and the app role Workflows.Start
# - set requestedAccessTokenVersion to 2 in the manifest; version 1 tokens have another issuer
# A service requests the scope api://CLIENT_ID/.default.
issuers:
  - url: https://login.microsoftonline.com/TENANT_ID/v2.0
    audience: CLIENT_ID
    name: 'sso:${ .sub }'
    # Tokens have the object IDs of groups. This maps them to the names that definitions use.
    groups: '${ [ { "FINANCE_GROUP_ID": "finance" }[.groups[]?] ] }'
    login:
      label: Microsoft
      redirectUrl: https://pawl.example.com/v1/sso/callback
      clientSecret: { file: client-secret }
      scopes: [ profile, User.Read ]
      groupsUrl: https://graph.microsoft.com/v1.0/me/getMemberObjects
      logout: true
    rules:
      - if: ${ any(.groups[]?; . == "FINANCE_GROUP_ID") }
        can: [ shop/work ]
      - if: ${ any(.roles[]?; . == "Workflows.Start") }
        can: [ shop/start ]
