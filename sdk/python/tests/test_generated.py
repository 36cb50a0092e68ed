import pathlib
import runpy


def test_the_generated_modules_are_current():
    generator = runpy.run_path(str(pathlib.Path(__file__).parents[1] / "generate.py"))
    for path, content in generator["generate"]().items():
        assert path.read_text() == content, "run scripts/generate"
