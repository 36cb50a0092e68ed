"""pawl sso behind a gateway, with a scripted provider: tokens, logins, rotation and outages."""
import copy
import pathlib
import re
import secrets
import ssl
import subprocess
import time
import uuid

import pytest

from cluster import ROOT, wait_until
from contract import Api
from gateway import Gateway
from sso import Browser, Key, Provider, Sso, encode, expect, query_of
from traces import get, metric

SHOP = '/v1/namespaces/shop'
REFUND = '''document: { dsl: '1.0.3', namespace: shop, name: refund, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - approve:
      call: pawl.human
      with: { title: Refund, groups: [ finance ], except: [ '${ $workflow.startedBy }' ] }
'''
RULES = [{'if': '${ any(.groups[]; . == "finance") }', 'can': ['shop/work', 'shop/start']},
         {'if': '${ .sub | startswith("till") }', 'can': ['shop/serve:payment.*', 'shop/read']},
         {'if': '${ .sub == "greedy" }', 'can': ['admin']}]


def issuer_of(provider, **more):
    return {'url': provider.url, 'audience': 'pawl', 'name': 'sso:${ .user }',
            'groups': '${ .groups }', 'rules': RULES, **more}


def login_of(**more):
    return {'redirectUrl': 'http://localhost/v1/sso/callback', **more}


def open_shop(test, provider, *options, **more):
    test.cluster(1, worker_lease='10m').form()
    sso = Sso(test, [issuer_of(provider, **more)]).start()
    return sso, Gateway(test, *sso.gateway_options, *options).start()


def whoami(gateway, token):
    return gateway.get('/v1/whoami', token=token)


def exchanges(sso, result):
    return metric(sso.address, f'pawl_sso_exchanges_total{{result="{result}"}}')


def is_up(sso, provider):
    return metric(sso.address, f'pawl_sso_issuer_up{{issuer="{provider.url}"}}') == 1


@pytest.mark.quick
def test_bad_tokens_are_rejected_and_the_log_says_why(test):
    provider = Provider(test)
    good = [provider.keys[0], Key('rsa', 'RS256', use='sig', alg='RS256'), Key('pss', 'PS256')]
    encrypting, weak, shared = Key('enc', use='enc'), Key('weak', 'RS256', 1024), Key('h', 'HS256')
    provider.keys = [*good, encrypting, weak, shared]
    sso, gateway = open_shop(test, provider.start())
    sso.wait_ready()
    assert [exchanges(sso, result) for result in ('issued', 'rejected', 'failed')] == [0, 0, 0]
    accepted = [key.sign(provider.claims('till')) for key in good]
    accepted += [good[0].sign(provider.claims('till', aud=['account', 'pawl']), kid=None)]
    for token in accepted * 2:
        assert expect(whoami(gateway, token), 200).json['name'] == 'sso:till'
    assert exchanges(sso, 'issued') == len(accepted)

    claims, foreign = provider.claims('till'), Key('first')
    head, _, signature = accepted[0].split('.')
    rejected = [
        (provider.token('till', exp=int(time.time()) - 5), 'the token expired'),
        (provider.token('till', exp=None), 'no expiry time'),
        (provider.token('till', nbf=int(time.time()) + 3000), 'not valid for another'),
        (provider.token('till', aud='other'), "the audience 'other', not for 'pawl'"),
        (provider.token('till', iss=f'{provider.url}/'), f"'{provider.url}/' is not trusted"),
        (provider.token('till', sub=None), 'no subject'),
        (f'{encode({"alg": "none"})}.{encode(claims)}.', 'the token is unsigned'),
        (f'{encode({"alg": "none"})}.{encode(claims)}.{signature}', 'the token is unsigned'),
        (f'{head}.{encode(claims)}.', 'the token is unsigned'),
        (f'{head}.{encode(claims)}.{signature}', 'signature is invalid'),
        (accepted[0][:-20], 'signature is invalid'),
        (accepted[1][:-20], 'signature is invalid'),
        (accepted[2] + 'AAAA', 'signature is invalid'),
        (foreign.sign(claims, jwk=foreign.jwk, jku=f'{provider.url}/other'), 'is invalid'),
        (shared.sign(claims), "algorithm 'HS256' is not accepted"),
        (encrypting.sign(claims), "no usable ES256 signing key with the ID 'enc'"),
        (weak.sign(claims), "no usable RS256 signing key with the ID 'weak'"),
        (good[2].sign(claims, kid='rsa'), "no usable PS256 signing key with the ID 'rsa'"),
        (good[0].sign(claims, crit=['b64']), 'requires extensions'),
        ('not.a.token', 'not a well-formed JWT'),
    ]
    for token, reason in rejected:
        expect(whoami(gateway, token), 401, reason)
        assert reason in [line for line in sso.log().splitlines() if 'rejected a token' in line][-1]
    assert exchanges(sso, 'rejected') == len(rejected)
    assert {path for path, _ in provider.requests} == {'/.well-known/openid-configuration', '/keys'}
    expect(gateway.post('/v1/login', {'token': accepted[0]}, token=None), 401)

    short = provider.token('till', exp=time.time() + 2)
    wait_until('the token to expire', lambda: 'the token expired' in whoami(gateway, short).text)
    expect(whoami(gateway, accepted[0]), 200)
    expect(whoami(Gateway(test).start(), accepted[0]), 401, 'has no single sign-on')
    assert (sso.stop(), gateway.stop()) == (0, 0)
    for token in accepted + [token for token, _ in rejected[:-1]]:
        assert not any(part in sso.log() + gateway.log() for part in token.split('.') if part)


def test_identities_get_no_more_than_the_service_was_given(test):
    provider = Provider(test).start()
    sso, gateway = open_shop(test, provider)
    groups = ['finance', 'board', 'team-a', *(f'other-{number}' for number in range(200))]
    token = provider.token('ann', groups=groups)
    ann = expect(whoami(gateway, token), 200).json
    assert (ann['permissions'], ann['groups']) == (
        ['shop/work', 'shop/start'], ['finance', 'team-a'])
    expect(gateway.get(f'{SHOP}/workflows', token=token), 403)
    mailed = provider.token('mo', groups=['finance'], email='mo@example.com', email_verified=True)
    assert expect(whoami(gateway, mailed), 200).json['email'] == 'mo@example.com'
    expect(whoami(gateway, provider.token('nobody')), 403, 'no rule grants sso:nobody')
    assert re.search(r'sso:nobody.*rule 1 failed', sso.log())
    expect(whoami(gateway, provider.token('greedy')), 403, 'admin')
    expect(whoami(gateway, provider.token('till', user='ann')), 403, 'sso:ann')
    assert whoami(gateway, token).json['permissions'] == ann['permissions']

    test.pawl_ok('auth', 'delete', 'sso:ann')
    wait_until('the deletion to apply', lambda: whoami(gateway, token).status == 403)
    expect(whoami(gateway, provider.token('ann', groups=['finance'])), 403, 'blocked')
    test.pawl_ok('auth', 'unblock', 'sso:ann')
    token = provider.token('ann', groups=['finance'])
    expect(whoami(gateway, token), 200)

    # A valid token is not rejected because the credential that it had is gone.
    test.pawl_ok('auth', 'delete', 'sso:ann')
    test.pawl_ok('auth', 'unblock', 'sso:ann')
    outdated = expect(whoami(gateway, token), 503, 'must be verified again').json
    assert (outdated['outcome'], outdated['retryable']) == ('none', True)
    expect(whoami(gateway, token), 200)

    test.pawl_ok('auth', 'delete', 'sso')
    wait_until('pawl sso to be unready', lambda: get(sso.address, '/readyz')[0] == 503)
    expect(whoami(gateway, provider.token('till')), 503, 'single sign-on is unavailable')


def test_each_token_has_its_own_permissions_and_logins_share_theirs(test):
    provider = Provider(test).start()
    _, gateway = open_shop(test, provider, login=login_of())
    test.pawl_ok('def', 'deploy', test.write('refund.yaml', REFUND))
    laptop, phone = Browser(gateway), Browser(gateway)
    laptop.log_in(provider, 'till', groups=['team-a'])
    teams = [f'team-{number}' for number in range(255)]
    narrow, wide, wider = (provider.token('till', groups=groups)
                           for groups in ([], ['finance'], [*teams, 'finance']))

    def start(token):
        return gateway.post(f'{SHOP}/workflows', {'definition': 'refund'}, token=token,
                            headers={'Idempotency-Key': 'once'})
    expect(start(narrow), 403)
    assert expect(start(wide), 201).json == start(wider).json
    expect(start(narrow), 403)
    assert laptop.whoami().json['groups'] == ['team-a']
    phone.log_in(provider, 'till', groups=['team-b'])
    assert laptop.whoami().json['groups'] == ['team-b']
    assert whoami(gateway, wide).json['groups'] == ['finance']
    listed, = gateway.get('/v1/issued-credentials').json['credentials']
    assert (len(listed['permissions']), len(listed['groups'])) == (4, 256)

    assert 'nothing was revoked' in test.pawl_ok('auth', 'delete', 'sso:Till').out
    assert gateway.request('DELETE', '/v1/credentials/sso:Till').headers['Pawl-Revoked'] == 'false'
    expect(whoami(gateway, provider.token('till-2', user='Till')), 403, 'blocked')
    expect(laptop.whoami(), 200)
    assert 'Pawl-Revoked' not in gateway.request('DELETE', '/v1/credentials/sso:till').headers
    wait_until('the session to end', lambda: laptop.whoami().status == 401)
    wait_until('the tokens to be rejected',
               lambda: {whoami(gateway, each).status for each in (narrow, wide, wider)} == {403})

    laptop.log_in(provider, 'bob', groups=[*teams, 'finance'])
    assert len(laptop.request('GET', f'{SHOP}/tasks').json['tasks']) == 1
    assert phone.log_in(provider, 'bob', groups=[]) == '/inbox?login=sso-denied'
    wait_until('the session to end', lambda: laptop.whoami().status == 401)
    assert laptop.follow('/v1/sso/logout') == '/'


def test_a_later_login_revives_no_session_that_has_logged_out(test):
    provider = Provider(test).start()
    sso, gateway = open_shop(test, provider, login=login_of())
    sso.wait_ready()
    laptop, copied = Browser(gateway), Browser(gateway)
    laptop.log_in(provider, 'till')
    copied.cookies = copy.deepcopy(laptop.cookies)
    expect(copied.whoami(), 200)

    expect(laptop.request('DELETE', '/v1/login'), 204)
    expect(copied.whoami(), 401)
    laptop.log_in(provider, 'till')
    expect(laptop.whoami(), 200)
    expect(copied.whoami(), 401)


def test_a_list_of_groups_is_read_as_meant(test):
    test.cluster(1).form()
    gateway = Gateway(test).start()

    def create(groups):
        return test.pawl('auth', 'create', 'cli', '--can', 'work', '--groups', groups,
                         '--out', test.path('cli.pawl'))
    for wrong in ('CN=a, ou=b', '"a', '"a"b'):
        assert 'double quote' in create(wrong).err
    assert create('finance, legal team , "CN=a,OU=b" ," ""c"').code == 0
    groups = ['finance', 'legal team', 'CN=a,OU=b', ' "c']
    body = {'name': 'api', 'permissions': ['shop/work'], 'groups': groups}
    expect(gateway.post('/v1/credentials', body), 201)
    listed = gateway.get('/v1/credentials').json['credentials']
    assert [each['groups'] for each in listed if 'groups' in each] == [groups] * 2


def test_a_worker_keeps_its_step_when_its_token_is_renewed(test):
    provider = Provider(test).start()
    sso, gateway = open_shop(test, provider)
    test.pawl_ok('def', 'deploy', test.write('pay.yaml', REFUND.split('  - approve')[0]
                                             + '  - pay: { call: payment.charge }'))
    test.pawl_ok('wf', 'start', 'refund', '--id', 'one', namespace='shop')
    first = provider.token('till')
    worker = f'{SHOP}/workers/{uuid.uuid4()}'
    poll = {'sequence': 1, 'types': ['payment.charge'], 'slots': 1, 'waitMs': 25000}
    step, = expect(gateway.post(f'{worker}/poll', poll, token=first), 200).json['steps']
    assert sso.stop() == 0
    sso.start()
    report = {'outcome': 'completed', **{key: step[key] for key in ('fence', 'run', 'step')}}
    renewed = provider.token('till', groups=['finance'])  # with other permissions
    expect(gateway.post(f'{worker}/reports', {'reports': [report]}, token=renewed), 200, '"OK"')
    # These displace the first token's credential, on which the worker must no longer depend.
    for number in range(32):
        renewed = provider.token('till', groups=[f'team-{number}'])
        expect(whoami(gateway, renewed), 200)
    expect(gateway.post(f'{worker}/poll', {**poll, 'sequence': 2, 'waitMs': 0}, token=renewed), 200)
    wait_until('the first token to be verified again', lambda: whoami(gateway, first).status == 200)

    assert sso.stop() == 0
    test.write('identity.key', secrets.token_urlsafe(32))
    sso.start()
    expect(whoami(gateway, provider.token('till')), 200)
    wait_until('the old token to get the new key', lambda: whoami(gateway, first).status == 200)


def test_keys_rotate_without_a_restart(test):
    provider = Provider(test).start()
    sso, gateway = open_shop(test, provider)
    sso.wait_ready()
    old = provider.keys[0]
    provider.keys = [Key('second')]
    provider.is_answering.clear()
    waiting = [gateway.send('GET', '/v1/whoami', token=token)
               for token in [provider.token('till') for _ in range(3)] * 2]
    wait_until('the keys to be requested', lambda: len(provider.requests) == 3)
    expect(whoami(gateway, old.sign(provider.claims('till'))), 200)
    waiting.pop().hang_up()
    provider.is_answering.set()
    waiting += [gateway.send('GET', '/v1/whoami', token=provider.token('till')) for _ in range(60)]
    for pending in waiting:
        expect(pending.response(), 200)
    expect(whoami(gateway, old.sign(provider.claims('till'))), 401, "ID 'first'")
    expect(whoami(gateway, Key('third').sign(provider.claims('till'))), 401, "ID 'third'")
    assert provider.fetches() == 2

    test.write('sso.key', secrets.token_urlsafe(32))
    expect(whoami(gateway, provider.token('till')), 200)
    other = Gateway(test, '--sso', sso.address, '--sso-key', sso.identity_key).start()
    expect(whoami(other, provider.token('till')), 503)
    wait_until('the cause in the log', lambda: 'the same key as the gateway' in other.log())
    assert (sso.stop(), gateway.stop()) == (0, 0)


def test_an_outage_ends_no_session(test):
    provider = Provider(test)
    sso, gateway = open_shop(test, provider, login=login_of())
    token, browser = provider.token('till'), Browser(gateway)
    assert provider.address not in expect(whoami(gateway, token), 503).text
    assert browser.begin() == '/inbox?login=sso-unavailable'
    assert not is_up(sso, provider) and get(sso.address, '/readyz')[0] == 503
    assert f'cannot load the keys of {provider.url}' in sso.log()
    provider.start()
    sso.wait_ready()
    assert is_up(sso, provider)
    test.environment['PAWL_SSO_LISTEN'] = sso.address
    test.pawl_ok('health', 'sso')
    expect(whoami(gateway, token), 200)
    assert browser.log_in(provider, 'ann') == '/inbox'

    provider.stop()
    expect(whoami(gateway, Key('new').sign(provider.claims('till'))), 503)
    assert not is_up(sso, provider) and get(sso.address, '/readyz')[0] == 200
    expect(whoami(gateway, provider.token('till-2')), 200)
    assert Browser(gateway).log_in(provider, 'bob') == '/inbox?login=sso-unavailable'
    sso.kill()
    expect(browser.whoami(), 200, 'sso:ann')
    expect(whoami(gateway, token), 200)
    expect(whoami(gateway, provider.token('till')), 503)
    expect(gateway.get('/v1/sso', token=None), 503)
    expect(gateway.get('/v1/whoami'), 200)


def test_people_log_in_and_are_named(test):
    provider = Provider(test).start()
    provider.client_secret = 'a secret: 100%+'
    test.write('client-secret', provider.client_secret + '\n')
    cookie_key = ('--cookie-key', test.write('cookie.key', secrets.token_urlsafe(32)))
    sso, gateway = open_shop(test, provider, *cookie_key, login=login_of(
        label='Shop', clientSecret={'file': 'client-secret'}, scopes=['groups']))
    assert gateway.get('/v1/sso', token=None).json == {
        'providers': [{'issuer': provider.url, 'label': 'Shop'}]}
    ann, bob = Browser(gateway), Browser(gateway)
    url = ann.begin('/inbox?workflow=a%20b#top')
    assert url.startswith(f'{provider.url}/authorize?tenant=shop&')
    assert {'response_type': 'code', 'client_id': 'pawl', 'scope': 'openid groups',
            'code_challenge_method': 'S256'}.items() <= query_of(url).items()
    assert ann.cookie(True)['samesite'] == 'Lax' and ann.cookie(True)['httponly']
    ann.gateway = Gateway(test, *sso.gateway_options, *cookie_key).start()
    groups = ['finance', *(f'group-{number}' for number in range(3000))]
    assert ann.finish(provider.authorize(url, 'ann', groups=groups)) == '/inbox?workflow=a%20b#top'
    ann.gateway, session = gateway, ann.cookie(False)
    assert (session['samesite'], session['max-age'], session['secure']) == ('Strict', '28800', '')
    assert len(session.value) < 200 and not ann.cookie(True).value
    assert expect(ann.whoami(), 200).json['kind'] == 'user'
    for target in ('//example.com', 'https://example.com/', '/\\example.com'):
        assert bob.log_in(provider, 'bob', target) == '/'

    test.pawl_ok('def', 'deploy', test.write('refund.yaml', REFUND))
    start = {'definition': 'refund', 'workflowId': 'r'}
    expect(ann.request('POST', f'{SHOP}/workflows', start), 201)
    task, = wait_until('the task', lambda: bob.request('GET', f'{SHOP}/tasks').json['tasks'])
    expect(ann.request('POST', f'{SHOP}/tasks/{task["id"]}/complete', {'data': {}}), 403)
    expect(bob.request('POST', f'{SHOP}/tasks/{task["id"]}/complete', {'data': {}}), 200)
    history = gateway.get(f'{SHOP}/workflows/r/history').json['events']
    actors = {event['event']: event.get('actor') for event in history}
    assert (actors['workflow-started'], actors['step-completed']) == ('sso:ann', 'sso:bob')
    assert re.search(r'issued a credential.*flow=login.*credential=sso:bob', sso.log())

    # A cookie from before a block may be stolen, so no later login revives it.
    earlier = [bob]
    for _ in range(2):
        test.pawl_ok('auth', 'delete', 'sso:bob')
        expect(earlier[-1].whoami(), 401)
        test.pawl_ok('auth', 'unblock', 'sso:bob')
        laptop, phone = Browser(gateway), Browser(gateway)
        assert laptop.log_in(provider, 'bob') == phone.log_in(provider, 'bob') == '/inbox'
        expect(whoami(gateway, provider.token('bob', groups=['finance'])), 200)
        assert [each.whoami().status for each in (laptop, phone, ann)] == [200] * 3
        assert [each.whoami().status for each in earlier] == [401] * len(earlier)
        earlier.append(laptop)
    assert provider.client_secret not in sso.log()
    assert (sso.stop(), gateway.stop()) == (0, 0)


def test_the_audit_log_names_the_person(test):
    test.cluster(1).form()
    provider = Provider(test).start()
    provider.client_secret = 'posted'
    provider.discovery['token_endpoint_auth_methods_supported'] = ['client_secret_post']
    test.environment['CLIENT_SECRET'] = provider.client_secret
    login = login_of(clientSecret={'env': 'CLIENT_SECRET'},
                     redirectUrl='https://localhost/v1/sso/callback')
    sso = Sso(test, [issuer_of(provider, login=login, rules=[{'can': ['admin']}])],
              can='issue:sso:*,admin').start()
    ann = Browser(Gateway(test, *sso.gateway_options, '--session-ttl', '1h').start())
    assert ann.log_in(provider, 'ann') == '/inbox'
    assert ('/token', None) in provider.requests
    assert ann.cookie(False)['secure'] and ann.cookie(False)['max-age'] == '3600'
    credential = {'name': 'ci', 'permissions': ['shop/read']}
    expect(ann.request('POST', '/v1/credentials', credential), 201)
    assert any('sso:ann' in line and ' ci' in line
               for line in test.pawl_ok('audit').out.splitlines())


def test_a_run_finds_a_person_who_is_signed_out(test):
    provider = Provider(test).start()
    _, gateway = open_shop(test, provider, login=login_of(session='1s'))
    browser = Browser(gateway)
    browser.finish(provider.authorize(browser.begin(), 'ann', groups=['finance'],
                                      email='ann@example.com', email_verified=True))
    wait_until('the session to end', lambda: 'sso:ann' not in test.pawl_ok('auth', 'issued').out)

    api = Api(gateway)
    api.deploy("document: { dsl: '1.0.3', namespace: shop, name: find, version: '1.0.0' }\n"
               'do: [ find: { call: pawl.people, with: { groups: [ finance ] } } ]')
    run = api.startWorkflow({'definition': 'find'})['run']
    assert api.getRunResult(run=run)['output'] == [{'name': 'sso:ann', 'email': 'ann@example.com'}]
    expect(browser.request('GET', '/v1/whoami'), 401)


def test_a_claim_outlasts_a_session_but_not_a_block(test):
    provider = Provider(test).start()
    _, gateway = open_shop(test, provider, login=login_of(session='4s'))
    api, ann = Api(gateway), Browser(gateway)
    api.deploy(REFUND.replace("'${ $workflow.startedBy }'", 'nobody'))
    api.startWorkflow({'definition': 'refund'})
    [task] = api.listHumanTasks()['tasks']
    ann.finish(provider.authorize(ann.begin(), 'ann', groups=['finance']))
    expect(ann.request('POST', f'{SHOP}/tasks/{task["id"]}/claim'), 200)

    wait_until('the session to end', lambda: 'sso:ann' not in test.pawl_ok('auth', 'issued').out)
    assert api.claimHumanTask(taskId=task['id'], status=409)['values'] == {'user': 'sso:ann'}
    test.pawl_ok('auth', 'delete', 'sso:ann')
    assert api.claimHumanTask(taskId=task['id'])['state'] == 'claimed'


def test_a_login_that_does_not_add_up_starts_no_session(test):
    provider = Provider(test).start()
    sso, gateway = open_shop(test, provider, login=login_of(session='1s'))
    browser, other = Browser(gateway), Browser(gateway)

    def attempt(claims=None, **changes):
        claims = {'groups': ['finance'], **(claims or {})}
        query = {**provider.authorize(browser.begin('/inbox?a=b#c'), 'ann', **claims), **changes}
        location = browser.finish({name: value for name, value in query.items() if value})
        assert all(name.endswith('_login') for name in browser.cookies)
        return re.fullmatch(r'/inbox\?a=b&login=sso-(\w+)#c', location)[1]

    foreign = provider.authorize(other.begin(), 'bob', groups=['finance'])
    assert Browser(gateway).finish(foreign) == '/?login=sso-expired'
    assert attempt(state=foreign['state']) == attempt(state=None) == 'expired'
    assert attempt(code=foreign['code']) == 'failed' and "'invalid_grant'" in sso.log()
    assert attempt({'nonce': 'other'}) == attempt({'nonce': None}) == 'failed'
    assert 'nonce belongs to another login' in sso.log()
    assert attempt({'aud': 'other'}) == attempt({'iss': 'https://localhost'}) == 'failed'
    assert attempt(iss='https://localhost') == attempt(code=None, error='server_error') == 'failed'
    assert attempt(code=None, error='access_denied') == attempt({'groups': []}) == 'denied'
    assert browser.follow('/v1/sso/login', issuer='https://localhost') == '/?login=sso-failed'
    other.cookie(True).set(other.cookie(True).key, 'a.b.c.d.!.e', '')
    assert other.finish(foreign) == '/?login=sso-expired'
    assert exchanges(sso, 'issued') == 0

    # The session ends although a bearer token keeps the subject's credential alive.
    token = provider.token('ann', groups=['finance'])
    expect(whoami(gateway, token), 200)
    assert browser.log_in(provider, 'ann') == '/inbox'
    wait_until('the session to end', lambda: browser.whoami().status == 401)
    expect(whoami(gateway, token), 200)


def test_keys_come_over_tls_with_a_token(test):
    certificate, key = test.path('provider.pem'), test.path('provider.key')
    subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt',
                    'ec_paramgen_curve:P-256', '-nodes', '-subj', '/CN=provider', '-addext',
                    'subjectAltName=IP:127.0.0.1', '-keyout', key, '-out', certificate],
                   check=True, capture_output=True)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, key)
    trusted, untrusted, misnamed = Provider(test, tls), Provider(test, tls), Provider(test)
    misnamed.discovery['issuer'] = 'https://localhost/shop'
    test.cluster(1).form()
    sso = Sso(test, [
        issuer_of(untrusted.start()), issuer_of(misnamed.start()),
        issuer_of(trusted.start(), url='https://localhost', keysUrl=f'{trusted.url}/keys',
                  caFile='provider.pem', token={'file': test.write('token', 'one\n')})]).start()
    gateway = Gateway(test, *sso.gateway_options).start()
    expect(whoami(gateway, trusted.token('till', iss='https://localhost')), 200)
    test.write('token', 'two')
    expect(whoami(gateway, untrusted.token('till', iss='https://localhost')), 401)
    assert trusted.requests == [('/keys', 'Bearer one'), ('/keys', 'Bearer two')]
    expect(whoami(gateway, untrusted.token('till')), 503)
    expect(whoami(gateway, misnamed.token('till')), 503)
    assert not untrusted.requests and "names the issuer 'https://localhost/shop'" in sso.log()
    assert gateway.get('/v1/sso', token=None).json == {'providers': []}


def test_the_rules_of_the_guide_are_valid_and_mistakes_are_located(test):
    page = ''.join(pathlib.Path(ROOT, 'docs', name).read_text()
                   for name in ('operating/access.md', 'reference/sso.md'))
    test.write('client-secret', 'secret')
    test.write('ca.crt', '')
    test.write('token', 'token')
    blocks = re.findall(r'^```yaml\n(issuers:.*?)^```', page, re.MULTILINE | re.DOTALL)
    assert len(blocks) == 2
    for block in blocks:
        path = test.write('rules.yaml', re.sub(r'/var/run/\S+/', '', block))
        assert '"audience"' in test.pawl_ok('-o', 'json', 'sso', path, '--check').out
    key = test.write('key', secrets.token_urlsafe(32))
    for words, text in (([], 'needs a rules file'), ([path], 'needs --key FILE'),
                        ([path, '--key', key, '--identity-key', key], 'must differ from --key'),
                        ([test.write('typo.yaml', '\nisuers: []')], 'typo.yaml:2:1: unknown key')):
        outcome = test.pawl('sso', *words)
        assert outcome.code == 2 and text in outcome.err, outcome
