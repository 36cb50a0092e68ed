asyncapi: 3.0.0
info: { title: Warehouse, version: 1.0.0 }
channels:
  pickLists: { address: pick-lists }
operations:
  requestPick:
    action: receive
    channel: { $ref: '#/channels/pickLists' }
