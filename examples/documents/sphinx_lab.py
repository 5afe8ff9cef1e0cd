"""Sphinx: the directive consensus-lab renders the script in its body, or the one that :src: names.
Beside :src:, the body may have the script's tables. In MyST, a fenced block does the same.

Install the npm package consensus-lab beside conf.py, and write there:

    import os, sys
    sys.path.append(os.path.abspath("node_modules/consensus-lab/adapters"))
    extensions = ["sphinx_lab"]
    exclude_patterns = ["node_modules"]
"""

import re
from pathlib import Path

from docutils import nodes
from docutils.parsers.rst import directives
from lab_program import RenderError, copy_files, render
from sphinx.application import Sphinx
from sphinx.config import Config
from sphinx.errors import ExtensionError
from sphinx.util import logging
from sphinx.util.docutils import SphinxDirective

NAME = "consensus-lab"
OPTIONS = ("at", "frames", "view", "controls", "rules", "seed", "src", "plugin")
# MyST passes the words after a fence as the first line of the body.
FENCE_OPTIONS = re.compile(r"(real-time|\w+=\S*)(\s|$)")
# The builders that write no document, and so leave nothing out.
CHECKERS = ("changes", "coverage", "doctest", "dummy", "gettext", "linkcheck")

logger = logging.getLogger(__name__)


class Lab(SphinxDirective):
    """Leaves a raw node, which `draw_figures` fills once the prose before it is known."""

    has_content = True
    option_spec = {**dict.fromkeys(OPTIONS, directives.unchanged_required), "real-time": directives.flag}

    def run(self) -> list[nodes.Node]:
        options = [f"{name}={','.join(value.replace(',', ' ').split())}" if value else name
                   for name, value in self.options.items()]
        body = list(self.content)
        if body and FENCE_OPTIONS.match(body[0]):
            options += body.pop(0).split()
        figure = nodes.raw("", "", format="html")
        self.set_source_info(figure)
        if not body:
            offset = figure.line
        elif type(self.state).__module__.startswith("myst_parser"):
            # MyST counts the body's lines from the fence, and docutils from the start of the file.
            offset = figure.line + max(0, self.content_offset)
        else:
            offset = self.content.offset(0)
        figure[NAME] = {"options": options, "body": body, "offset": offset}
        return [figure]


def draw(app: Sphinx, figure: nodes.raw, prose: str) -> None:
    options, body, offset = (figure[NAME][key] for key in ("options", "body", "offset"))
    file = Path(app.env.doc2path(app.env.docname))
    for name, _, value in (option.partition("=") for option in options):
        if name in ("src", "plugin"):
            app.env.note_dependency(str(file.parent / value))
    # The script keeps its line numbers, so those in the command's messages are the file's.
    above = [*[""] * (offset - 2), " ".join([">", *prose.split()])] if offset > 1 or prose else []
    text = "\n".join([*above, " ".join([f"~~~~~~{NAME}", *options]), *body, "~~~~~~"])

    def place(line: int) -> str:
        return f"{figure.source}:{figure.line if line == len(above) + 1 else line}"

    try:
        rendered = render(Path(app.confdir), file, text, place)
    except RenderError as error:
        raise ExtensionError(str(error)) from None
    for warning in rendered.warnings:
        logger.warning("%s", warning)
    figure += nodes.Text(rendered.text.split("\n", len(above))[-1])


def draw_figures(app: Sphinx, doctree: nodes.document) -> None:
    """The command checks a verdict in the prose since the previous figure."""
    prose = []
    for node in list(doctree.findall(nodes.Element)):
        if isinstance(node, nodes.paragraph):
            prose.append(node.astext())
        elif isinstance(node, nodes.raw) and NAME in node:
            draw(app, node, " ".join(prose))
            prose.clear()


def warn_of_omitted_figures(app: Sphinx, doctree: nodes.document, _docname: str) -> None:
    if app.builder.format == "html" or app.builder.name in CHECKERS:
        return
    for figure in doctree.findall(nodes.raw):
        if NAME in figure:
            advice = "Put it below “.. only:: html”, and give other formats an image from “consensus-lab render --as svg”."
            logger.warning("The %s builder cannot show this figure. %s", app.builder.name, advice, location=figure)


def accept_fences(_app: Sphinx, config: Config) -> None:
    if "myst_fence_as_directive" in config:
        config.myst_fence_as_directive = {*config.myst_fence_as_directive, NAME}


def copy_assets(app: Sphinx, error: Exception | None) -> None:
    if error or app.builder.format != "html":
        return
    try:
        copy_files(Path(app.outdir), Path(app.outdir, "_static", NAME))
    except RenderError as failure:
        raise ExtensionError(str(failure)) from None


def setup(app: Sphinx) -> dict:
    app.add_directive(NAME, Lab)
    app.add_css_file(f"{NAME}/embed.css")
    app.add_js_file(f"{NAME}/element.js", type="module")
    app.connect("config-inited", accept_fences)
    app.connect("doctree-read", draw_figures)
    app.connect("doctree-resolved", warn_of_omitted_figures)
    app.connect("build-finished", copy_assets)
    return {"parallel_read_safe": True}
