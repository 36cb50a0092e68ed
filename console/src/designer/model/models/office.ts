// Nine processes in the manner of the BPMN interchange working group's business models.
import {
  after,
  answer,
  back,
  body,
  choice,
  colleague,
  CUSTOMER,
  decided,
  each,
  EMAIL,
  field,
  finish,
  first,
  gives,
  group,
  later,
  lookup,
  mail,
  oneOf,
  otherwise,
  parallel,
  person,
  processOf,
  REFUSAL,
  refused,
  request,
  service,
  signal,
  SILENCE,
  stop,
  when,
  type Model,
} from './kit';

const invoice: Model = {
  process: processOf(
    [field('amount', 'money'), later('approver')],
    [
      person('assign', { fields: ['approver'] }),
      person(
        'approve',
        { groups: [], users: ['{request.approver}'], show: ['request.amount'] },
        answer('Approve'),
        answer(
          'Query',
          person(
            'clarify',
            {},
            answer('Resolved', back('approve')),
            answer('Unresolved', stop('Not paid')),
          ),
        ),
      ),
      person('transfer'),
      service('archive'),
    ],
    'Paid',
  ),
  usual: { input: { amount: 30 }, given: { assign: gives({ approver: 'clerk' }) } },
  scenarios: {
    'approved after a query': {
      given: { approve: ['Query', 'Approve'], clarify: 'Resolved' },
      calls: 'assign approve clarify approve transfer archive',
      outcome: 'Paid',
    },
    'the query is not resolved': {
      given: { approve: 'Query', clarify: 'Unresolved' },
      calls: 'assign approve clarify',
      outcome: 'Not paid',
    },
  },
};

const webShop: Model = {
  process: processOf(
    [],
    [
      person(
        'browse',
        { requester: true },
        answer('Check out'),
        answer('Add more', back('browse')),
      ),
      service(
        'pay',
        { undo: request('refund') },
        refused(
          person(
            'retry',
            { requester: true },
            answer('Try again', back('pay')),
            answer('Leave', stop('Not paid')),
          ),
        ),
      ),
      person('pick', { groups: ['warehouse'] }),
      person('pack', { groups: ['warehouse'] }),
      service('carrier'),
      first('delivery', signal('delivered', {}), after('14 days', stop('Lost'))),
    ],
    'Delivered',
  ),
  usual: { given: { browse: 'Check out' } },
  scenarios: {
    'the second card works': {
      given: { browse: ['Add more', 'Check out'], pay: [REFUSAL, gives({})], retry: 'Try again' },
      signals: [['P2D', 'delivered']],
      calls: 'browse browse pay retry pay pick pack carrier',
      outcome: 'Delivered',
    },
    'the customer leaves': {
      given: { pay: REFUSAL, retry: 'Leave' },
      calls: 'browse pay retry',
      outcome: 'Not paid',
    },
    'a lost parcel is refunded': {
      calls: 'browse pay pick pack carrier',
      outcome: 'Lost',
      undone: ['api.company'],
    },
  },
};

// The original jumps from one kind of repair into the next. Here, each level hands over to the next.
const repair: Model = {
  process: processOf(
    [{ ...oneOf('level', 'Standard', 'Premium', 'Emergency', 'Warranty'), later: true }],
    [
      person('analyse', { fields: ['level'] }),
      choice(
        'isStandard',
        when(
          'level = Standard',
          group('untilUpgrade', body(person('standard')), signal('upgraded', { level: 'level' })),
          choice('isRepaired', when('untilUpgrade.answer = Done', finish('Repaired'))),
        ),
      ),
      choice(
        'isPremium',
        when(
          'level = Premium',
          person('premium', {}, answer('Repaired', finish('Repaired')), after('2 hours')),
        ),
      ),
      choice(
        'isUrgent',
        when(
          'level != Warranty',
          person('emergency', {}, answer('Repaired', finish('Repaired')), answer('Failed')),
        ),
      ),
      person('replace'),
    ],
    'Replaced',
  ),
  usual: { given: { analyse: gives({ level: 'Standard' }) } },
  scenarios: {
    'a standard repair': { calls: 'analyse standard', outcome: 'Repaired' },
    'an upgrade, a late repair and a failure': {
      given: { standard: SILENCE, premium: SILENCE, emergency: 'Failed' },
      signals: [['PT1H', 'upgraded', { level: 'Premium' }]],
      calls: 'analyse standard premium emergency replace',
      outcome: 'Replaced',
    },
    'under warranty': {
      given: { analyse: gives({ level: 'Warranty' }) },
      calls: 'analyse replace',
      outcome: 'Replaced',
    },
  },
};

// The three departments, which the original starts by a signal, are branches.
const hiring: Model = {
  process: processOf(
    [],
    [
      person('offer', {}, answer('Accepted'), answer('Disputed', person('revise'), back('offer'))),
      person('sign'),
      parallel(
        'prepare',
        [person('policies'), person('insurance'), person('training')],
        [person('account', { groups: ['it'] }), service('workstation')],
        [
          person(
            'payroll',
            { groups: ['payroll'] },
            answer('Complete'),
            answer('Incomplete', person('complete')),
          ),
          person('salary'),
        ],
        [person('badge', { groups: ['facilities'] })],
      ),
      person('welcome'),
    ],
    'Hired',
  ),
  usual: { given: { offer: ['Disputed', 'Accepted'], payroll: 'Incomplete' } },
  scenarios: {
    'the welcome waits for every department': {
      given: { policies: gives({}, 'P1D'), account: gives({}, 'P2D') },
      calls:
        'offer revise offer sign policies account payroll badge complete salary insurance training workstation welcome',
      outcome: 'Hired',
    },
    'nobody signs': {
      given: { sign: SILENCE },
      calls: 'offer revise offer sign',
      outcome: 'No answer in time',
    },
  },
};

const bankCustomer: Model = {
  process: processOf(
    [field('company', 'boolean'), later('risky', 'boolean')],
    [
      person('interview'),
      choice(
        'isCompany',
        when(
          'company = yes',
          person(
            'owner',
            {},
            answer('Certified'),
            answer('Unknown', person('part'), stop('Ended')),
          ),
        ),
      ),
      person('documents', {}, answer('Complete'), answer('Incomplete', person('obtain'))),
      parallel('record', [person('personal')], [person('screening')]),
      person('assess', { fields: ['risky'] }),
      choice(
        'isRisky',
        when(
          'risky = yes',
          person(
            'approve',
            { except: ['assess'] },
            answer('Approve'),
            answer('Reject', stop('Rejected')),
          ),
        ),
      ),
      person('connected', {}, answer('None'), answer('Found', person('note'))),
      person('create'),
    ],
    'Opened',
  ),
  usual: {
    input: { company: false },
    given: { documents: 'Complete', assess: gives({ risky: false }), connected: 'Found' },
  },
  scenarios: {
    'a person': {
      calls: 'interview documents personal screening assess connected note create',
      outcome: 'Opened',
    },
    'an unknown owner': {
      input: { company: true },
      given: { owner: 'Unknown' },
      calls: 'interview owner part',
      outcome: 'Ended',
    },
    'a risk': {
      given: { assess: gives({ risky: true }), approve: colleague('Reject') },
      calls: 'interview documents personal screening assess approve',
      outcome: 'Rejected',
    },
  },
};

const booking = (id: string) =>
  service(
    id,
    {
      results: { [`${id}Number`]: 'id' },
      undo: { ...request(`${id}/{request.${id}Number}`, {}, 'delete'), call: `api.${id}` },
    },
    refused(mail(`${id}Failed`, 'We could not book your trip.'), stop('Not booked')),
  );

const travel: Model = {
  process: processOf(
    [EMAIL, later('hotelNumber'), later('flightNumber')],
    [
      mail('offer', 'Here is our offer.'),
      first(
        'reply',
        signal('accepted', {}),
        signal('declined', {}, service('note'), stop('Cancelled')),
        after('24 hours', mail('expired', 'The offer has expired.'), stop('Expired')),
      ),
      person('card', { requester: true }, after('24 hours', stop('Expired'))),
      parallel('book', [booking('hotel')], [booking('flight')]),
      service('charge', {}, refused(mail('unpaid', 'Your card was refused.'), stop('Not paid'))),
      mail('confirm', 'Your flight is {request.flightNumber}.'),
    ],
    'Booked',
  ),
  usual: {
    input: CUSTOMER,
    given: {
      hotel: gives({ id: 7 }, 'PT1S'),
      flight: gives({ id: 'F1' }, 'PT2S'),
      'api.hotel': { with: { path: '/hotel/7' }, output: {} },
    },
  },
  scenarios: {
    booked: {
      signals: [['PT1H', 'accepted']],
      calls: 'offer card hotel flight charge confirm',
      outcome: 'Booked',
    },
    'no reply': { calls: 'offer expired', outcome: 'Expired' },
    declined: { signals: [['PT1H', 'declined']], calls: 'offer note', outcome: 'Cancelled' },
    'no flight': {
      signals: [['PT1H', 'accepted']],
      given: { flight: REFUSAL },
      calls: 'offer card hotel flight flightFailed',
      outcome: 'Not booked',
      undone: ['api.hotel'],
    },
    'the card is refused': {
      signals: [['PT1H', 'accepted']],
      given: { charge: REFUSAL },
      calls: 'offer card hotel flight charge unpaid',
      outcome: 'Not paid',
      undone: ['api.flight', 'api.hotel'],
    },
  },
};

const vacancy: Model = {
  process: processOf(
    [
      field('salary', 'money'),
      later('advert', 'paragraph'),
      field('sites', 'list', { columns: [field('site')], later: true }),
      decided('reach', ['salary'], [['> 90000', 'Executive']], 'General'),
    ],
    [
      person('draft', { fields: ['advert'] }),
      person(
        'approve',
        { show: ['request.advert'] },
        answer('Approve'),
        answer('Send back', back('draft')),
      ),
      parallel(
        'publish',
        [service('homepage')],
        [
          service('select', {
            action: request('sites/{request.reach}', {}, 'get'),
            results: { sites: '' },
          }),
          each(
            'everySite',
            'sites',
            service('post', { action: request('{everySite.site}', { text: '{request.advert}' }) }),
          ),
        ],
      ),
    ],
    'Advertised',
  ),
  usual: { input: { salary: 95_000 } },
  scenarios: {
    'the revised text goes to two sites': {
      given: {
        draft: [gives({ advert: 'Old' }), gives({ advert: 'New' })],
        approve: ['Send back', 'Approve'],
        select: { with: { path: '/sites/Executive' }, output: [{ site: 'a' }, { site: 'b' }] },
        post: { with: { body: { text: 'New' } }, output: {} },
      },
      calls: 'draft approve draft approve homepage select post post',
      outcome: 'Advertised',
    },
    'nobody writes it': { given: { draft: SILENCE }, calls: 'draft', outcome: 'No answer in time' },
  },
};

const vacation: Model = {
  process: processOf(
    [
      EMAIL,
      field('from', 'date'),
      field('to', 'date'),
      later('allowance', 'integer'),
      field('length', 'integer', { formula: 'to - from + 1' }),
      field('left', 'integer', { formula: 'allowance - length' }),
      decided(
        'route',
        ['left', 'length'],
        [
          ['< 0', '', 'Refuse'],
          ['', '> 10', 'Ask'],
        ],
        'Grant',
      ),
    ],
    [
      lookup('fetch', ['allowance'], refused(stop('Unknown employee'))),
      choice(
        'decide',
        when(
          'route = Refuse',
          mail('tooLong', 'You have {request.allowance} days.'),
          stop('Refused'),
        ),
        when(
          'route = Ask',
          person(
            'manager',
            {},
            answer('Approve'),
            answer('Reject', mail('no', 'Refused.'), stop('Refused')),
          ),
        ),
      ),
      mail('yes', 'Granted.'),
      service('deduct', { action: request('allowance', { days: '{request.left}' }, 'put') }),
    ],
    'Granted',
  ),
  usual: {
    input: { ...CUSTOMER, from: '2027-07-01', to: '2027-07-03' },
    given: { fetch: gives({ allowance: 20 }) },
  },
  scenarios: {
    short: { calls: 'fetch yes deduct', outcome: 'Granted', record: { left: 17 } },
    long: {
      input: { to: '2027-07-11' },
      given: { manager: 'Reject' },
      calls: 'fetch manager no',
      outcome: 'Refused',
    },
    'too long': { input: { to: '2027-07-21' }, calls: 'fetch tooLong', outcome: 'Refused' },
    unknown: { given: { fetch: REFUSAL }, calls: 'fetch', outcome: 'Unknown employee' },
  },
};

const application: Model = {
  process: processOf(
    [
      EMAIL,
      field('risks', 'list', {
        later: true,
        columns: [
          field('weight', 'integer'),
          field('severe', 'boolean', {
            table: {
              inputs: ['weight'],
              rows: [{ cells: ['>= 8'], value: 'yes' }],
              otherwise: 'no',
            },
          }),
        ],
      }),
      field('findings', 'integer', { formula: 'count(risks)' }),
      field('severeFindings', 'integer', { formula: 'count(risks.severe)' }),
      decided(
        'light',
        ['severeFindings', 'findings'],
        [
          ['> 0', '', 'Red'],
          ['', '> 0', 'Yellow'],
        ],
        'Green',
      ),
    ],
    [
      group(
        'untilCancelled',
        body(
          lookup('score', ['risks']),
          choice(
            'decide',
            when('light = Red', mail('red', 'Declined.'), stop('Declined')),
            when(
              'light = Yellow',
              person(
                'check',
                {},
                answer('Accept'),
                answer('Decline', mail('declined', 'Declined.'), stop('Declined')),
                answer('Fraud', service('report'), stop('Fraud')),
                after('5 days', person('overdue'), stop('Overdue')),
              ),
            ),
            otherwise(),
          ),
        ),
        signal(
          'cancel',
          {},
          parallel('tell', [mail('customer', 'Cancelled.')], [service('operations')]),
          stop('Cancelled'),
        ),
      ),
      service('issue'),
      mail('confirm', 'Accepted.'),
    ],
    'Issued',
  ),
  usual: { input: CUSTOMER, given: { score: gives({ risks: [{ weight: 2 }] }) } },
  scenarios: {
    'no risk': {
      given: { score: gives({ risks: [] }) },
      calls: 'score issue confirm',
      outcome: 'Issued',
    },
    'one of three is severe': {
      given: { score: gives({ risks: [1, 9, 1].map((weight) => ({ weight })) }) },
      calls: 'score red',
      outcome: 'Declined',
    },
    fraud: { given: { check: 'Fraud' }, calls: 'score check report', outcome: 'Fraud' },
    cancelled: {
      given: { check: SILENCE },
      signals: [['P1D', 'cancel']],
      calls: 'score check customer operations',
      outcome: 'Cancelled',
    },
  },
};

export const OFFICE = {
  invoice,
  webShop,
  repair,
  hiring,
  bankCustomer,
  travel,
  vacancy,
  vacation,
  application,
};
