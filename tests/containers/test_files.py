"""Checks of the Containerfile, the compose file and the chart that need no tools."""
import pathlib
import re

import jsonschema
import yaml

from cluster import ROOT


def read(path):
    return pathlib.Path(ROOT, path).read_text()


def test_the_image_is_built_with_the_libraries_that_scripts_install_lists():
    def libraries(text):
        return set(re.findall(r'\b[\w-]+-dev\b', text))

    listed = ' '.join(re.findall(r'^packages\+?=\((.*?)\)', read('scripts/install'), re.M | re.S))
    assert libraries(read('Containerfile')) == libraries(listed) - {'libcmocka-dev', 'dpkg-dev'}


def test_the_image_is_built_from_every_module():
    for module in set(re.findall(r'add_subdirectory\((\w+)', read('CMakeLists.txt'))) - {'tests'}:
        assert f'COPY {module} {module}\n' in read('Containerfile')
        assert f'!{module}\n' in read('.dockerignore')


def test_both_images_fetch_their_toolchains_alike():
    """A Containerfile cannot include another."""
    first, second = (re.search(r'^FROM \S+ AS tools\n.*?\n\n', read(path), re.M | re.S)[0]
                     for path in ('Containerfile', 'examples/shop/Containerfile'))
    assert first == second


def test_the_default_values_match_their_schema():
    jsonschema.validate(yaml.safe_load(read('packaging/helm/pawl/values.yaml')),
                        yaml.safe_load(read('packaging/helm/pawl/values.schema.json')))


def test_compose_mounts_existing_files_and_publishes_only_on_loopback():
    for service in yaml.safe_load(read('compose.yaml'))['services'].values():
        assert all(port.startswith('127.0.0.1:') for port in service.get('ports', []))
        for mount in service['volumes']:
            source = re.sub(r'\$\{\w+:-(.*?)\}', r'\1', mount).partition(':')[0]
            assert not source.startswith('.') or pathlib.Path(ROOT, source).is_file()


def test_the_overlay_for_single_sign_on_gets_its_file():
    base, extra = (yaml.safe_load(read(path))
                   for path in ('compose.yaml', 'packaging/compose/sso.yaml'))
    program = extra['services']['sso']
    path = program['environment']['PAWL_SSO_RULES']
    assert program['volumes'].pop(0).endswith(f':-./{path.rpartition("/")[2]}}}:{path}:ro,z')
    for service in extra['services'].values():
        assert all(port.startswith('127.0.0.1:') for port in service.get('ports', []))
        assert set(service['depends_on']) <= {*base['services'], *extra['services']}
        assert {mount.partition(':')[0] for mount in service.get('volumes', [])} <= {
            *base['volumes'], *extra['volumes']}
