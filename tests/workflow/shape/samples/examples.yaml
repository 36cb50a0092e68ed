# The data of the examples, which examples_test.py declares in them before it plants mistakes. Each
# value is a sample from which the test makes a schema: of the workflow's `input`, of the results of
# `steps` by type, and of the output of `tasks` by name. `any` stands for any value.
copy/copy.yaml:
  input: {}
demo/receipt.yaml:
  input: { customer: a }
demo/refund.yaml:
  steps: { order.find: { status: a }, voucher.issue: { code: a }, bank.transfer: { reference: a } }
document/document.yaml:
  steps: { office.read-by-hand: &amounts { amounts: [ a ] }, archive.store: { place: a } }
  tasks: { extract: *amounts }
hello/hello.yaml:
  input: { name: a }
  steps: { greet: { greeting: a } }
nightly/nightly.yaml:
  input: { folder: a }
order/order.yaml:
  input: { orderId: a, total: 1, card: a, address: a, settle: a, items: [ { sku: a, qty: 1 } ] }
  steps:
    inventory.reserve: { reservationId: a }
    payment.charge: { paymentId: a }
    review.approve: null
    shipping.book: { trackingId: a }
patterns/approval.yaml:
  input: { order: a, total: 1 }
patterns/clean-up.yaml:
  steps: { vm.create: { id: a }, vm.build: { image: a } }
patterns/debounce.yaml:
  input: { customer: a }
  tasks: { changes: [ { name: a, city: a } ] }
patterns/entity.yaml:
  input: { account: a }
  steps: { ledger.load: { balance: 1 } }
  tasks: { next: [ { amount: 1 } ] }
patterns/fan-out-to-children.yaml:
  input: { count: 1 }
  steps: { orders.list: &orders { orders: [ { id: a, amount: 1 } ] } }
  tasks: { bill: { billed: [ a ], failed: [ { id: a, error: a } ] } }
patterns/fan-out.yaml:
  input: *orders
  steps: { bank.charge: null, mail.invoice: null }
patterns/pagination.yaml:
  steps: { crm.list: { items: [ a ], next: any }, db.store: null }
  input: {}
patterns/per-customer-order.yaml:
  input: { account: 1, amount: 1 }
  steps: { ledger.read: { balance: 1 }, ledger.write: { balance: 1 } }
patterns/polling.yaml:
  input: {}
  steps: { job.submit: { id: 1 }, job.status: { state: a } }
patterns/reminders.yaml:
  input: { invoice: a, deadline: a }
patterns/request-reply.yaml:
  input: {}
patterns/working-days.yaml:
  input: { holidays: [ a ] }
payment/order.yaml:
  input: { amount: 1 }
  tasks: { paid: [ { amount: 1 } ] }
pipeline/order.yaml:
  input: { id: a, item: a, card: a }
  steps: { stock.reserve: { reserved: true }, payment.charge: { payment: a } }
product/product.yaml:
  input: { sku: a }
  tasks:
    current: { price: 1 }
    askNorth: { count: 1 }
    askSouth: { count: 1 }
    recent: { reviews: [ a ] }
shell-worker/greet.yaml:
  input: { name: a }
shop/order.yaml:
  input: { orderId: a, sku: a, quantity: 1, total: 1, card: a, address: a }
  steps:
    inventory.reserve: { reservationId: a }
    payment.charge: { paymentId: a }
    shipping.book: { trackingId: a }
  tasks: { approval: [ { approved: true } ] }
signup/signup.yaml:
  input: { email: a }
  steps: { account.create: { id: 1 }, mail.send: null }
  tasks: { approval: &decision { email: a, isApproved: true, by: a }, answer: *decision }
tutorial/order.yaml:
  input: &order { item: a, amount: 1, address: a }
  steps: { reserve: *order, charge: *order }
