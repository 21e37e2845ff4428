rules:
  - who: [operator]
    allow: [admin, watch, publish, subscribe, retain]
    topics: ["#"]
  # The certificate of the sidecars in the namespace shop.
  - who: ["spiffe://nexusd.local/*/sidecar/shop"]
    allow: [publish, subscribe, retain]
    topics: ["orders/#", "prices/#", "invoices/#", "reminders/#", "failed/orders", "sensors/#"]
  # Each team reads only its own replies, and its clients use that reply topic. It may answer the requests of any team.
  - who: ["spiffe://nexusd.local/*/sidecar/shop"]
    allow: [subscribe]
    topics: ["replies/shop/#"]
  - who: ["spiffe://nexusd.local/*/sidecar/shop"]
    allow: [publish]
    topics: ["replies/#"]
