"""Sphinx: the directive consensus-lab renders the script in its body, or the one that :src: names.
Beside :src:, the body may have the script's tables.

Install the npm package consensus-lab beside conf.py, and write there:

    import os, sys
    sys.path.append(os.path.abspath("node_modules/consensus-lab/adapters"))
    extensions = ["sphinx_lab"]
    exclude_patterns = ["node_modules"]

A copy of this file outside the package renders figures too, but leaves loading the element to the site.
"""

import os
import re
import shutil
import subprocess
from itertools import takewhile
from pathlib import Path

from docutils import nodes
from docutils.parsers.rst import directives
from sphinx.errors import ExtensionError
from sphinx.util import logging
from sphinx.util.docutils import SphinxDirective

OPTIONS = ("at", "frames", "view", "controls", "rules", "seed", "src", "plugin")
PACKAGE = Path(__file__).resolve().parent.parent
LAUNCHER = PACKAGE / "bin" / "consensus-lab.js"
# What the element may load. mkdocs_hook.py has the same list, because sites copy each file alone.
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
        raise ExtensionError("consensus-lab was not found: install Node.js, and the npm package in this project.")
    return [program]


class Lab(SphinxDirective):
    has_content = True
    option_spec = {**dict.fromkeys(OPTIONS, directives.unchanged_required), "real-time": directives.flag}

    def run(self):
        folder = os.path.dirname(self.env.doc2path(self.env.docname))
        for name in self.options.keys() & {"src", "plugin"}:
            self.env.note_dependency(os.path.join(folder, self.options[name]))
        # The prose of this section since its last figure: the command checks a verdict in it.
        before = takewhile(lambda node: not isinstance(node, nodes.raw), reversed(self.state.parent.children))
        prose = " ".join(node.astext() for node in before if isinstance(node, nodes.paragraph))
        options = [f"{name}={','.join(value.replace(',', ' ').split())}" if value else name
                   for name, value in self.options.items()]
        # The script keeps its line numbers, so those in the command's messages are the file's.
        file, line = self.get_source_info()
        fence = max(line, self.content.offset(0)) if self.content else line
        above = [*[""] * (fence - 2), " ".join([">", *prose.split()])] if fence > 1 or prose else []
        lines = [*above, " ".join(["~~~~~~consensus-lab", *options]), *self.content, "~~~~~~"]
        command = [*find_program(folder), "render", "--blocks", "-"]
        done = subprocess.run(command, input="\n".join(lines), capture_output=True, encoding="utf-8", cwd=folder)

        def in_file(place):
            return f"{file}:{line if int(place[1]) == len(above) + 1 else place[1]}"

        messages = re.sub(r"(?m)^-:(\d+)", in_file, done.stderr).strip()
        if done.returncode != 0:
            raise ExtensionError(messages)
        for warning in messages.splitlines():
            logging.getLogger(__name__).warning("%s", warning)
        return [nodes.raw("", done.stdout.split("\n", len(above))[-1], format="html")]


def copy_assets(app, error):
    if error or app.builder.format != "html":
        return
    for file in assets():
        copy = Path(app.outdir, "_static", "consensus-lab", file)
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(PACKAGE / file, copy)


def setup(app):
    app.add_directive("consensus-lab", Lab)
    if LAUNCHER.exists():
        app.add_css_file("consensus-lab/embed.css")
        app.add_js_file("consensus-lab/element.js", type="module")
        app.connect("build-finished", copy_assets)
    return {"parallel_read_safe": True}
