// Eleven processes in the manner of Camunda's public tutorials.
import {
  after,
  answer,
  back,
  body,
  choice,
  colleague,
  CUSTOMER,
  decided,
  EMAIL,
  every,
  field,
  finish,
  first,
  gives,
  group,
  keeping,
  later,
  lookup,
  mail,
  oneOf,
  parallel,
  person,
  processOf,
  REFUSAL,
  refused,
  request,
  service,
  signal,
  stop,
  update,
  when,
  type Model,
} from './kit';

const absence: Model = {
  process: processOf(
    [
      oneOf('team', 'Sales', 'Support'),
      field('until', 'date'),
      field('sick', 'boolean'),
      field('doctor', 'text', { askIf: { key: 'sick', value: 'yes' } }),
      decided('lead', ['team'], [['Sales', 'sales-leads']], 'support-leads'),
    ],
    [
      person(
        'approve',
        { groups: ['{request.lead}'], show: ['request.until'] },
        answer('Approve', person('log', { groups: ['hr'] })),
        answer('Reject'),
        answer('Clarify', back('approve', 'until')),
        every('2 days', person('nudge', { groups: ['{request.lead}'] }, after('1 days'))),
      ),
      person('acknowledge', { requester: true, show: ['request.approve.answer'] }),
    ],
    'Answered with {request.approve.answer}',
  ),
  usual: { input: { team: 'Sales', until: '2027-05-01', sick: false } },
  scenarios: {
    'clarified, then approved': {
      given: {
        approve: [
          'Clarify',
          {
            with: { groups: ['sales-leads'], defaults: { until: '2027-05-02' } },
            output: { answer: 'Approve' },
          },
        ],
        approve_correction2: gives({ answer: 'Submit again', until: '2027-05-02' }),
      },
      calls: 'approve approve_correction2 approve log acknowledge',
      outcome: 'Answered with Approve',
    },
    'rejected after two reminders': {
      given: { approve: gives({ answer: 'Reject' }, 'P5D') },
      calls: 'approve nudge nudge acknowledge',
      outcome: 'Answered with Reject',
    },
  },
};

const cardDispute: Model = {
  process: processOf(
    [
      EMAIL,
      field('amount', 'money'),
      later('disputes', 'integer'),
      decided('confidence', ['amount', 'disputes'], [['< 100', '< 3', 'High']], 'Low'),
    ],
    [
      mail('ask', 'Please send the documents.'),
      first(
        'documents',
        signal('documents', {}),
        every('2 days', mail('remind', 'We still need them.')),
        after('30 days', stop('No documents')),
      ),
      lookup('history', ['disputes']),
      service('askVendor'),
      first('vendor', signal('refunded', {}), signal('contested', {}), after('2 days')),
      choice('doubt', {
        on: 'case',
        label: '',
        when: {
          any: true,
          tests: [
            { field: 'request.vendor.answer', is: '=', value: 'contested' },
            { field: 'request.confidence', is: '=', value: 'Low' },
          ],
        },
        blocks: [
          person(
            'decide',
            {},
            answer('Refund'),
            answer('Refuse', mail('no', 'No refund.'), stop('No refund')),
          ),
        ],
      }),
      service('credit'),
      mail('yes', 'We refund {request.amount}.'),
    ],
    'Refunded',
  ),
  usual: { input: { ...CUSTOMER, amount: 40.5 }, given: { history: gives({ disputes: 0 }) } },
  scenarios: {
    'the vendor is silent': {
      given: { yes: { with: { text: 'We refund 40.50 EUR.' }, output: {} } },
      signals: [['P3D', 'documents']],
      calls: 'ask remind history askVendor credit yes',
      outcome: 'Refunded',
    },
    'the vendor has proof': {
      given: { decide: 'Refuse' },
      signals: [
        ['P1D', 'documents'],
        ['P2D', 'contested'],
      ],
      calls: 'ask history askVendor decide no',
      outcome: 'No refund',
    },
    'a large amount': {
      input: { amount: 100 },
      given: { decide: 'Refund' },
      signals: [['P1D', 'documents']],
      calls: 'ask history askVendor decide credit yes',
      outcome: 'Refunded',
    },
  },
};

const declining = (id: string) => [
  service(`${id}Record`),
  mail(`${id}Mail`, 'Declined.'),
  stop('Declined'),
];

const loan: Model = {
  process: processOf(
    [
      EMAIL,
      field('amount', 'money'),
      later('score', 'integer'),
      decided(
        'route',
        ['score', 'amount'],
        [
          ['< 500', '', 'Decline'],
          ['>= 700', '<= 20000', 'Approve'],
        ],
        'Underwrite',
      ),
    ],
    [
      lookup('rate', ['score']),
      service('ticket'),
      choice(
        'decide',
        when('route = Decline', ...declining('poor')),
        when(
          'route = Underwrite',
          person('underwrite', {}, answer('Approve'), answer('Decline', ...declining('manual'))),
        ),
      ),
      mail('offer', 'We offer {request.amount}.'),
      first(
        'reply',
        signal('accepted', {}),
        every('3 days', mail('remind', 'Our offer stands.')),
        after('7 days', ...declining('late')),
      ),
      service('payOut'),
      mail('confirm', 'The money is on its way.'),
    ],
    'Granted',
  ),
  usual: { input: { ...CUSTOMER, amount: 5000 }, given: { rate: gives({ score: 720 }) } },
  scenarios: {
    accepted: {
      signals: [['P1D', 'accepted']],
      calls: 'rate ticket offer payOut confirm',
      outcome: 'Granted',
    },
    'a poor score': {
      given: { rate: gives({ score: '499' }) },
      calls: 'rate ticket poorRecord poorMail',
      outcome: 'Declined',
    },
    'underwritten, but not accepted': {
      input: { amount: 20_000.01 },
      given: { underwrite: 'Approve' },
      calls: 'rate ticket underwrite offer remind remind lateRecord lateMail',
      outcome: 'Declined',
    },
  },
};

const tradeException: Model = {
  process: processOf(
    [
      EMAIL,
      field('bid', 'money'),
      later('market', 'money'),
      field('deviation', 'number', { formula: '(bid - market) / market * 100' }),
      decided('price', ['deviation'], [['-5 to 5', 'Plausible']], 'Implausible'),
    ],
    [
      lookup('quote', ['market']),
      choice(
        'compare',
        when(
          'price = Implausible',
          mail('broker', 'Please check the price.', { mayRepeat: true }),
          first(
            'reply',
            signal('updated', { bid: 'bid' }, keeping('quote', 'bid')),
            signal(
              'cancel',
              {},
              mail('cancelled', 'Cancelled.', { mayRepeat: true }),
              stop('Cancelled'),
            ),
            after('1 days', stop('Expired')),
          ),
        ),
      ),
      service('register'),
      first(
        'execution',
        signal('executed', {}),
        after('8 hours', mail('expired', 'Expired.'), stop('Expired')),
      ),
      mail('executed', 'Executed at {request.bid}.'),
    ],
    'Executed',
  ),
  usual: { input: { ...CUSTOMER, bid: 1000 }, given: { quote: gives({ market: 100 }) } },
  scenarios: {
    'a typing error is corrected': {
      signals: [
        ['PT1H', 'updated', { bid: 105 }],
        ['PT2H', 'executed'],
      ],
      calls: 'quote broker quote register executed',
      outcome: 'Executed',
      record: { deviation: 5 },
    },
    cancelled: {
      signals: [['PT1H', 'cancel']],
      calls: 'quote broker cancelled',
      outcome: 'Cancelled',
    },
    expired: { input: { bid: 95 }, calls: 'quote register expired', outcome: 'Expired' },
  },
};

const alternative = (id: string) =>
  person(
    id,
    { requester: true, fields: ['model'] },
    answer('Take this one', keeping('reserve', 'model')),
    answer('No, thanks', stop('No car')),
  );

const carRental: Model = {
  process: processOf(
    [
      EMAIL,
      field('model'),
      field('due', 'date'),
      field('price', 'money'),
      later('score', 'integer'),
      later('returned', 'date'),
      field('total', 'money', { formula: 'price + max(returned - due, 0) * 49.9' }),
    ],
    [
      parallel(
        'checks',
        [service('licence', {}, refused(stop('Invalid licence')))],
        [
          choice(
            'isCostly',
            when(
              'price > 500',
              lookup('credit', ['score']),
              choice('isPoor', when('score < 600', stop('Poor credit'))),
            ),
          ),
        ],
      ),
      service('reserve', { undo: request('release') }, refused(alternative('unavailable'))),
      person('inspect', {}, answer('Ready'), answer('Not ready', alternative('unready'))),
      service('verify', {}, refused(stop('Invalid payment'))),
      mail('contract', 'Here is your contract.'),
      first('pickUp', signal('collected', {}), after('30 days', stop('Not collected'))),
      group(
        'rental',
        body(
          first('period', {
            on: 'time',
            label: 'Due',
            time: { amount: 1, unit: 'days', from: 'request.due' },
            blocks: [],
          }),
          mail('remind', 'Please return the car.'),
          first('grace', after('30 minutes')),
          person('phone'),
          first('lastDay', after('1 days')),
          person('police'),
          first('search', after('365 days', finish('Stolen'))),
        ),
        signal('returned', { returned: 'day' }),
      ),
      person('damage', {}, answer('None'), answer('Damaged', service('claim'))),
      service('charge', { action: request('charges', { amount: '{request.total}' }) }),
    ],
    'Completed',
  ),
  usual: {
    input: { ...CUSTOMER, model: 'Small', due: '2027-01-06', price: 120.1 },
    given: { inspect: 'Ready', damage: 'None' },
  },
  scenarios: {
    'another car, returned in time': {
      given: {
        inspect: ['Not ready', 'Ready'],
        unready: gives({ answer: 'Take this one', model: 'Large' }),
      },
      signals: [
        ['PT1H', 'collected'],
        ['P1D', 'returned', { day: '2027-01-05' }],
      ],
      calls: 'licence reserve inspect unready reserve inspect verify contract damage charge',
      outcome: 'Completed',
      record: { total: 120.1, model: 'Large' },
      undone: ['api.company'],
    },
    'two days late': {
      signals: [
        ['PT1H', 'collected'],
        ['P3DT23H', 'returned', { day: '2027-01-08' }],
      ],
      calls: 'licence reserve inspect verify contract remind phone damage charge',
      outcome: 'Completed',
      record: { total: 219.9 },
    },
    'poor credit': {
      input: { price: 900 },
      given: { credit: gives({ score: 599 }, 'PT1S') },
      calls: 'licence credit',
      outcome: 'Poor credit',
    },
    'invalid payment': {
      given: { verify: REFUSAL },
      calls: 'licence reserve inspect verify',
      outcome: 'Invalid payment',
      undone: ['api.company'],
    },
  },
};

const serviceLevel: Model = {
  process: processOf(
    [EMAIL, later('response', 'paragraph')],
    [
      group(
        'watched',
        body(
          group(
            'untilRetracted',
            body(person('respond', { fields: ['response'] })),
            signal('retracted', {}, stop('Retracted')),
          ),
          mail('send', '{request.response}'),
          first(
            'feedback',
            signal('reply', {}, person('log')),
            after('1 days', finish('No reply')),
          ),
        ),
        every('2 days', service('escalate')),
      ),
    ],
    'Reply logged',
  ),
  usual: { input: CUSTOMER, given: { respond: gives({ response: 'Hello' }, 'PT108H') } },
  scenarios: {
    'escalated twice': {
      signals: [['P5D', 'reply']],
      calls: 'respond escalate escalate send log',
      outcome: 'Reply logged',
    },
    retracted: { signals: [['P1D', 'retracted']], calls: 'respond', outcome: 'Retracted' },
  },
};

const registration: Model = {
  process: processOf(
    [EMAIL, field('news', 'boolean')],
    [
      service('store'),
      mail('confirm', 'You are registered.'),
      choice('wantsNews', when('news = yes', service('subscribe'))),
    ],
    'Registered',
  ),
  usual: { input: { ...CUSTOMER, news: true } },
  scenarios: {
    'with news': { calls: 'store confirm subscribe', outcome: 'Registered' },
    'without news': { input: { news: false }, calls: 'store confirm', outcome: 'Registered' },
  },
};

const review = (id: string, ...except: string[]) =>
  person(
    id,
    { except: ['requester', ...except], show: ['request.costs', 'request.total'] },
    answer('Approve'),
    answer('Reject', mail(`${id}Mail`, 'Rejected.'), stop('Rejected')),
  );

const expenses: Model = {
  process: processOf(
    [
      EMAIL,
      field('costs', 'list', {
        columns: [field('amount', 'money'), field('receipt', 'file', { optional: true })],
      }),
      field('total', 'money', { formula: 'sum(costs.amount)' }),
    ],
    [
      review('manager'),
      review('finance', 'manager'),
      mail('approved', 'Approved.'),
      service('pay', { action: request('payments', { amount: '{request.total}' }) }),
    ],
    'Reimbursed',
  ),
  usual: {
    input: { ...CUSTOMER, costs: [{ amount: 0.1 }, { amount: 0.2 }] },
    given: { manager: 'Approve' },
  },
  scenarios: {
    paid: {
      given: {
        finance: colleague('Approve'),
        pay: { with: { body: { amount: 0.3 } }, output: {} },
      },
      calls: 'manager finance approved pay',
      outcome: 'Reimbursed',
    },
    'finance rejects': {
      given: { finance: colleague('Reject') },
      calls: 'manager finance financeMail',
      outcome: 'Rejected',
    },
  },
};

const damageClaim: Model = {
  process: processOf(
    [
      EMAIL,
      later('value', 'money'),
      later('damaged', 'boolean'),
      later('cover', 'money'),
      later('account'),
      later('payout', 'money'),
      field('margin', 'money', { formula: 'cover - value' }),
      decided('route', ['damaged', 'margin'], [['yes', '>= 0', 'Automatic']], 'Manual'),
    ],
    [
      lookup('receipt', ['value']),
      lookup('photo', ['damaged']),
      service('ticket'),
      lookup('policy', ['cover']),
      update('propose', { payout: '{request.value}' }),
      choice(
        'decide',
        when(
          'route = Manual',
          person(
            'adjust',
            { fields: ['payout'] },
            answer('Approve'),
            answer('Decline', mail('no', 'Declined.'), stop('Declined')),
          ),
        ),
      ),
      mail('ask', 'Where shall we pay {request.payout}?'),
      first('bank', signal('account', { account: 'iban' }), after('30 days', stop('No account'))),
      service('pay', {
        action: request('payments', { to: '{request.account}', amount: '{request.payout}' }),
      }),
    ],
    'Settled',
  ),
  usual: {
    input: CUSTOMER,
    given: {
      receipt: gives({ value: '300.00' }),
      photo: gives({ damaged: true }),
      policy: gives({ cover: 300 }),
    },
  },
  scenarios: {
    automatic: {
      signals: [['P1D', 'account', { iban: 'X1' }]],
      calls: 'receipt photo ticket policy ask pay',
      outcome: 'Settled',
      record: { payout: 300, account: 'X1' },
    },
    reduced: {
      given: { policy: gives({ cover: 200 }), adjust: gives({ answer: 'Approve', payout: 200 }) },
      signals: [['P1D', 'account', { iban: 'X1' }]],
      calls: 'receipt photo ticket policy adjust ask pay',
      outcome: 'Settled',
      record: { payout: 200 },
    },
    declined: {
      given: { photo: gives({ damaged: false }), adjust: 'Decline' },
      calls: 'receipt photo ticket policy adjust no',
      outcome: 'Declined',
    },
  },
};

const fulfilment: Model = {
  process: processOf(
    [],
    [
      service('pay', {}, refused(person('explain'), stop('Cancelled'))),
      service('fetch', {}, every('2 days', person('apologise'))),
      service('ship'),
    ],
    'Delivered',
  ),
  usual: {},
  scenarios: {
    delayed: {
      given: { fetch: gives({}, 'P3D') },
      calls: 'pay fetch apologise ship',
      outcome: 'Delivered',
    },
    'not paid': { given: { pay: REFUSAL }, calls: 'pay explain', outcome: 'Cancelled' },
  },
};

const tickets: Model = {
  process: processOf(
    [],
    [
      service('reserve', { undo: request('release') }),
      service('bill'),
      first('payment', signal('paid', {}), after('5 minutes', stop('Cancelled'))),
      service('print'),
    ],
    'Booked',
  ),
  usual: {},
  scenarios: {
    paid: { signals: [['PT4M', 'paid']], calls: 'reserve bill print', outcome: 'Booked' },
    'not paid': { calls: 'reserve bill', outcome: 'Cancelled', undone: ['api.company'] },
  },
};

export const BUSINESS = {
  absence,
  cardDispute,
  loan,
  tradeException,
  carRental,
  serviceLevel,
  registration,
  expenses,
  damageClaim,
  fulfilment,
  tickets,
};
