"""MkDocs: draws each fenced block of the language consensus-lab.

Install the npm package consensus-lab beside mkdocs.yml, and write there:

    hooks:
      - node_modules/consensus-lab/adapters/mkdocs_hook.py

A copy of this file outside the package renders figures too, but leaves loading the element to the site.
"""

import logging
import os
import re
import shutil
import subprocess
from pathlib import Path

from mkdocs.config.config_options import ExtraScriptValue
from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File
from mkdocs.utils.meta import get_data

PACKAGE = Path(__file__).resolve().parent.parent
LAUNCHER = PACKAGE / "bin" / "consensus-lab.js"
# What the element may load. sphinx_lab.py has the same list, because sites copy each file alone.
ASSETS = ("*.js", "*.json", "*.css", "*.txt", "LICENSE-*",
          "checker/*", "plugin*/*", "previews/**/*", "runtime/**/*", "wasm/**/*")


def assets():
    """The element's files, relative to the package."""
    found = (file for pattern in ASSETS for file in PACKAGE.glob(pattern))
    unused = ("*.d.ts", "only-*.js", "consensus-lab.js", "package.json", "custom-elements.json")
    return [file.relative_to(PACKAGE) for file in found if file.is_file() and not any(map(file.match, unused))]


def find_program(folder):
    """The command of this package, or else the consensus-lab in the nearest node_modules or on PATH."""
    node = shutil.which("node")
    if node and LAUNCHER.exists():
        return [node, str(LAUNCHER)]
    start = Path(folder).resolve()
    places = [str(place / "node_modules" / ".bin") for place in (start, *start.parents)]
    program = shutil.which("consensus-lab", path=os.pathsep.join([*places, *os.get_exec_path()]))
    if program is None:
        raise PluginError("consensus-lab was not found: install Node.js, and the npm package in this project.")
    return [program]


def on_config(config):
    if LAUNCHER.exists():
        script = ExtraScriptValue("assets/consensus-lab/element.js")
        script.type = "module"
        config.extra_javascript.append(script)
        # First, so that the site's own style sheets override it.
        config.extra_css.insert(0, "assets/consensus-lab/embed.css")


def on_files(files, config):
    if LAUNCHER.exists():
        for file in assets():
            address = f"assets/consensus-lab/{file.as_posix()}"
            files.append(File.generated(config, address, abs_src_path=str(PACKAGE / file)))


def front_matter_lines(file):
    """How many lines MkDocs has removed from the start of a page. A generated page has no file."""
    source = file.read_text(encoding="utf-8-sig") if file.is_file() else ""
    return source.count("\n") - get_data(source)[0].count("\n")


def on_page_markdown(markdown, page, config, **_):
    if not re.search(r"(```|~~~).*consensus-lab", markdown):
        return markdown
    file = Path(page.file.abs_src_path or Path(config.docs_dir, page.file.src_path))
    folder = file.parent if file.parent.is_dir() else config.docs_dir
    # With these, the line numbers in the command's messages are the file's.
    padding = "\n" * front_matter_lines(file)
    command = [*find_program(folder), "render", "--blocks", "-"]
    done = subprocess.run(command, input=padding + markdown, capture_output=True, encoding="utf-8", cwd=folder)
    messages = re.sub(r"(?m)^-:", lambda _: f"{file}:", done.stderr).strip()
    if done.returncode != 0:
        raise PluginError(messages)
    for warning in messages.splitlines():
        logging.getLogger("mkdocs.hooks.consensus-lab").warning("%s", warning)
    return done.stdout[len(padding):]
