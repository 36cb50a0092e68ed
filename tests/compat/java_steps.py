"""The edits that CHANGELOG.md asks of a released Java program. Any other break fails a case."""

import re
from collections.abc import Iterable
from pathlib import Path

STEPS = (
    # Jackson 3
    (r'com\.fasterxml\.jackson\.databind\b', 'tools.jackson.databind'),
    (r'ObjectMapper\.class,\s+\(\) ->\s+new ObjectMapper\(\)\s+\.findAndRegisterModules\(\)\s+'
     r'\.disable\(SerializationFeature\.WRITE_DATES_AS_TIMESTAMPS\)',
     'tools.jackson.databind.json.JsonMapper.class, () -> example.pawl.JacksonCodec'
     '.useJackson2Formats(tools.jackson.databind.json.JsonMapper.builderWithJackson2Defaults())'
     '.disable(tools.jackson.databind.cfg.DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS).build()'),
    # The single options
    (r'\.(exactValues|lastingCancel)\(\)', ''),
    (r'@ExactValues|import example\.pawl\.test\.ExactValues;', ''),
    # Spring Boot 4
    (r'boot\.actuate\.health\.HealthEndpoint', 'boot.health.actuate.endpoint.HealthEndpoint'),
    (r'boot\.actuate\.health\.', 'boot.health.contributor.'),
    (r'boot\.autoconfigure\.(jdbc|transaction|validation)\.', r'boot.\1.autoconfigure.'),
)


def apply_steps(sources: Iterable[Path]) -> None:
    for path in sources:
        text = path.read_text()
        for pattern, replacement in STEPS:
            text = re.sub(pattern, replacement, text)
        path.write_text(text)
