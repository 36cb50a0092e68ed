"""`call: mail.NAME` against Mailpit, an SMTP server that shares no code with the tests' own."""
import json
import os
from pathlib import Path

import pytest

from cluster import listens, wait_until
from connector import Shop, only
from mail_server import make_certificate
from traces import get

pytestmark = pytest.mark.integration

LINK = 'https://pawl.example/inbox?view=task&namespace=shop&request=' + '0123456789' * 4


def mailpit_start(test, encryption):
    """Returns the addresses of its SMTP server and its API. It accepts only example.com."""
    cache = os.environ.get('XDG_CACHE_HOME') or Path.home() / '.cache'
    program = Path(cache, 'pawl', 'mailpit', 'bin', 'mailpit')
    assert program.exists(), f'{program} is missing; run scripts/install --integration'

    make_certificate(Path(test.path('mail.pem')))
    smtp, api = test.unused_address(), test.unused_address()
    test.spawn('mailpit', [
        program, '--smtp', smtp, '--listen', api, '--database', test.path('mail.db'),
        '--disable-version-check', '--smtp-disable-rdns', '--smtp-strict-rfc-headers', encryption,
        '--smtp-tls-cert', test.path('mail.pem'), '--smtp-tls-key', test.path('mail.key'),
        '--smtp-auth-file', test.write('users', 'shop:a-password\n'),
        '--smtp-allowed-recipients', r'@example\.com$'])
    wait_until('Mailpit', lambda: listens(smtp) and listens(api))
    return smtp, api


@pytest.mark.parametrize(('scheme', 'encryption'), [('smtp', '--smtp-require-starttls'),
                                                    ('smtps', '--smtp-require-tls')])
def test_a_notice_arrives_with_its_link(test, scheme, encryption):
    smtp, api = mailpit_start(test, encryption)
    office = {'url': f'{scheme}://{smtp}', 'from': 'Café <shop@example.com>', 'user': 'shop',
              'password': {'env': 'PASSWORD'}}
    resources = test.write('resources.yaml', json.dumps({'mail': {'office': office}}))
    shop = Shop(test, {}, types=(), environment={
        'SSL_CERT_FILE': test.path('mail.pem'), 'PASSWORD': 'a-password',
        'PAWL_CONNECT_RESOURCES': resources})

    subject, text = 'Отпуск: ' + 'Grüße ' * 30 + '399.00 €', f'Please decide:\n.\n{LINK}'
    sent = shop.result(only({'call': 'mail.office', 'with': {
        'to': ['Zoë <zoe@example.com>', 'gone@example.org'], 'bcc': 'archive@example.com',
        'subject': subject, 'text': text}}))
    assert sent['accepted'] == ['zoe@example.com', 'archive@example.com']
    assert len(sent['rejected']) == 1

    assert json.loads(get(api, '/api/v1/messages')[1])['total'] == 1
    message = json.loads(get(api, '/api/v1/message/latest')[1])
    assert (message['Subject'], message['Text'].strip().splitlines()) == (subject,
                                                                          text.splitlines())
    assert (message['From']['Name'], message['To'][0]['Name']) == ('Café', 'Zoë')
    assert f'<{message["MessageID"]}>' == sent['messageId']
