"""A bridge is not ready while one of its topics is missing."""
import pytest

from bridge import Bridge, both_brokers, kafka_start
from cluster import Test, wait_until

pytestmark = pytest.mark.kafka

RULES = 'in: [ { topic: orders, event: {} } ]\nout: [ { topic: results, emitted: all } ]'
MISSING = {topic: f'the {role} topic {topic} does not exist' for role, topic in (
    ('input', 'orders'), ('output', 'results'), ('dead-letter', 'shop.dead-letters'))}


@both_brokers
@pytest.mark.shared
def test_readiness_and_the_log_name_each_missing_topic(test: Test, is_real: bool) -> None:
    test.use_node()
    kafka = kafka_start(test, is_real, {'shop.cursor': 1}, {'auto.create.topics.enable': 'false'})
    for topic in () if is_real else MISSING:
        kafka.hide(topic)
    bridge = Bridge(test, kafka, RULES).start()
    wait_until('the log line', lambda: all(text in bridge.log() for text in MISSING.values()))
    for topic, problem in MISSING.items():
        bridge.wait_not_ready(problem)
        if is_real:
            kafka.create(topic)
        else:
            kafka.hide(topic, False)
    bridge.wait_ready()
    (kafka.delete if is_real else kafka.hide)('shop.dead-letters')
    bridge.wait_not_ready(MISSING['shop.dead-letters'])
    assert bridge.stop() == 0


@pytest.mark.integration
@pytest.mark.timeout(1200)
def test_a_broker_creates_only_the_topics_that_the_bridge_writes(test: Test) -> None:
    test.cluster(1).form()
    kafka = kafka_start(test, True, {'shop.cursor': 1})
    bridge = Bridge(test, kafka, RULES).start()
    wait_until('only the input to be missing', lambda: [
        topic for topic, text in MISSING.items() if text in bridge.get('/readyz')[1]] == ['orders'])
    kafka.create('orders')
    bridge.wait_ready()
