"""Check the manual: its links (also as installed) and its index.

Usage: pages.py BUILD_DIR SOURCE_DIR
"""
import os
import pathlib
import re
import subprocess
import sys
import tempfile


def prose(path):
    return re.sub(r"^ *```.*?^ *```", "", path.read_text(), flags=re.M | re.S)


def anchors(path):
    headings = re.findall(r"^#+ (.*)", prose(path), re.M)
    return {re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings}


def broken_links(pages):
    errors = []
    for page in pages:
        for link in re.findall(r"\]\(([^)\s]+)\)", re.sub(r"`[^`\n]*`", "", prose(page))):
            name, _, anchor = link.partition("#")
            target = page.parent / name if name else page
            if "://" not in link and not (target.exists() and
                                          (not anchor or anchor in anchors(target))):
                errors.append(f"{page}: broken link {link}")
    return errors


def unlisted_pages(source):
    index = source / "docs/README.md"
    text = index.read_text()
    names = [str(page.relative_to(index.parent)) for page in index.parent.rglob("*.md")
             if page != index]
    names += [f"../examples/{path.name}" for path in source.glob("examples/[a-z]*/")
              if path.is_dir()]
    return [f"{name} is not listed in {index}" for name in names
            if not re.search(rf"\]\({re.escape(name)}[)/]", text)]


def check_installed(build):
    with tempfile.TemporaryDirectory() as root:
        subprocess.run(["cmake", "--install", build, "--prefix", "/usr", "--component", "node"],
                       env=dict(os.environ, DESTDIR=root), check=True, stdout=subprocess.DEVNULL)
        pages = list(pathlib.Path(root).rglob("*.md"))
        errors = broken_links(pages) + ([] if len(pages) > 20 else ["the manual is not installed"])
        for unit in pathlib.Path(root).rglob("*.service"):
            errors += [f"{unit.name} names {path}, which is not installed"
                       for path in re.findall(r"/usr/share/doc/\S+\.md", unit.read_text())
                       if not os.path.exists(root + path)]
        return errors


def check_can_fail():
    with tempfile.TemporaryDirectory() as directory:
        page = pathlib.Path(directory, "a.md")
        page.write_text("# A b\n[1](a.md#a-b) [2](#missing) [3](missing.md)\n")
        found = broken_links([page])
    return [] if len(found) == 2 else [f"the wrong fixtures gave {found}"]


def written_files(top, endings):
    """Skips the output of builds, which may be running."""
    for folder, folders, names in os.walk(top):
        folders[:] = [name for name in folders
                      if name[0] != "." and name not in ("build", "dist", "node_modules", "target")]
        yield from (pathlib.Path(folder, name) for name in names if name.endswith(endings))


def main():
    build, source = (pathlib.Path(word).resolve() for word in sys.argv[1:3])
    pages = list(written_files(source, ".md"))
    errors = broken_links(pages) + unlisted_pages(source) + check_installed(build)
    errors += check_can_fail()
    print(*errors, f"{len(pages)} pages, {len(errors)} errors", sep="\n")
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main())
