# What a shop shows of a product, put together from services that may be slow or down. The page is
# there after three seconds at most, with whatever is known by then.
document:
  dsl: '1.0.3'
  namespace: shop
  name: product
  version: '1.0.0'
  title: A product page out of several services
  metadata: { pawl: { onFault: compensate } } # fail instead of an incident
use:
  timeouts:
    soon: { after: PT1.5S }
do:
  - ask:
      fork:
        branches:
          - price:
              try:
                - current:
                    call: api.prices
                    with: { method: get, path: '/${ .sku | @uri }' }
                    timeout: soon
              catch:
                do:
                  - listed: # the catalogue knows yesterday's
                      call: api.catalogue
                      with: { method: get, path: '/${ .sku | @uri }' }
                      timeout: soon
                      output: { as: '{ price: .listPrice, isOld: true }' }
          - stock:
              try:
                - first: # to answer; a warehouse that fails leaves it to the other one
                    timeout: soon
                    fork:
                      compete: true
                      branches:
                        - north:
                            try:
                              - askNorth:
                                  call: api.north
                                  with: { method: get, path: '/${ .sku | @uri }' }
                            catch: &leave
                              do:
                                - leave:
                                    wait: PT1M
                                    metadata:
                                      lint:
                                        accept:
                                          wait-exceeds-timeout: A failed branch must never win.
                        - south:
                            try:
                              - askSouth:
                                  call: api.south
                                  with: { method: get, path: '/${ .sku | @uri }' }
                            catch: *leave
              catch:
                do:
                  - unknown: { set: { count: null } }
          - reviews:
              try:
                - recent:
                    call: api.reviews
                    with:
                      method: get
                      path: /recent
                      query: { product: '${ .sku }' }
                    timeout: soon
              catch: {} # a page without reviews is a page
              output: { as: '.reviews // []' }
  - page:
      set:
        sku: ${ $workflow.input.sku }
        price: ${ .[0].price }
        isOldPrice: ${ .[0].isOld // false }
        inStock: '${ .[1].count | if . == null then null else . > 0 end }'
        reviews: ${ .[2] }
