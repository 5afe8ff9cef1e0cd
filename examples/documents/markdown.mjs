// `consensus-lab/markdown`: renders each fenced block of the language consensus-lab for remark and markdown-it, and
// adds that to VitePress, Docusaurus and Astro.
// markdown.d.ts documents the exports. Sites may have a copy of this file, so it imports only Node's own modules.

import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { MessageChannel, Worker, receiveMessageOnPort } from 'node:worker_threads';

/**
 * @typedef {object} Block
 * @property {string} prose - the text since the previous figure
 * @property {string} options
 * @property {string} script
 * @property {number} line - of its fence in the parsed text, from 1
 */
/** @typedef {{file?: string, text: string}} Page - `text` is what the site generator has given to its parser */
/**
 * @typedef {{type: string, value?: string, lang?: string, meta?: string, children?: MdastNode[],
 *   position?: {start: {line: number}}}} MdastNode
 */
/** @typedef {{type: string, info: string, content: string, map: number[] | null, children?: Token[] | null}} Token */

const LANGUAGE = 'consensus-lab';
/** Where a built site has the element's files. */
const FILES = 'assets/consensus-lab';

/**
 * Markdown parsers are synchronous, and Node's pipes are not. So a thread talks to the program while the parser waits.
 * Its source is a string, because site generators transform and bundle this file.
 */
const RELAY = `
const { command: [program, ...args], cwd, port, isAnswered } = require('node:worker_threads').workerData;
const answer = (message) => {
  port.postMessage(message);
  Atomics.store(isAnswered, 0, 1);
  Atomics.notify(isAnswered, 0);
};
let errors = '';
const note = (error) => (errors += error);
process.on('uncaughtException', (error) => answer({ errors: errors + error }));
const child = require('node:child_process').spawn(program, [...args, 'render', '--blocks', '--stream', '-'], { cwd });
child.on('error', (error) => note('consensus-lab could not run in ' + cwd + ': ' + error));
child.on('close', (status, signal) => answer({ errors: errors || 'consensus-lab has ended: ' + (signal ?? status) }));
child.stdin.on('error', () => {});
child.stderr.setEncoding('utf8').on('data', note);
require('node:readline').createInterface({ input: child.stdout }).on('line', (reply) => answer({ reply }));
port.on('message', (request) => child.stdin.write(request + '\\n'));
`;

/** @typedef {{reply: string} | {errors: string}} Answer - after errors, the program has ended */
/** The running programs, by their project. @type {Map<string, (request: string) => Answer>} */
const programs = new Map();

/**
 * The command of this package, or else of the package nearest to a file, or else the program on PATH.
 * @param {string} file
 * @returns {[string, ...string[]]}
 */
function findProgram(file) {
  const own = fileURLToPath(new URL('../bin/consensus-lab.js', import.meta.url));
  if (existsSync(own)) return [process.execPath, own];
  const require = createRequire(path.resolve(file));
  try {
    const manifest = require.resolve('consensus-lab/package.json');
    return [process.execPath, path.join(path.dirname(manifest), require(manifest).bin['consensus-lab'])];
  } catch {
    return ['consensus-lab'];
  }
}

/**
 * The nearest folder with a package.json, or else the file's own. A plug-in may import the files of its project.
 * @param {string} file - an absolute path
 */
function projectOf(file) {
  for (let folder = path.dirname(file); folder !== path.dirname(folder); folder = path.dirname(folder))
    if (existsSync(path.join(folder, 'package.json'))) return folder;
  return path.dirname(file);
}

/** It ends with this process, or after an error. @param {string} file @param {string} cwd */
function startProgram(file, cwd) {
  const { port1: port, port2 } = new MessageChannel();
  const isAnswered = new Int32Array(new SharedArrayBuffer(4));
  const workerData = { command: findProgram(file), cwd, port: port2, isAnswered };
  new Worker(RELAY, { eval: true, execArgv: [], workerData, transferList: [port2] }).unref();
  return (/** @type {string} */ request) => {
    port.postMessage(request);
    for (;;) {
      Atomics.store(isAnswered, 0, 0);
      const received = receiveMessageOnPort(port);
      if (received) {
        if ('errors' in received.message) port.close();
        return /** @type {Answer} */ (received.message);
      }
      Atomics.wait(isAnswered, 0, 0);
    }
  };
}

/**
 * Renders the blocks of a Markdown text, and prints the warnings.
 * @param {string} text
 * @param {string} name - of its file
 * @returns {string}
 */
function renderBlocks(text, name) {
  const file = path.resolve(name);
  const project = projectOf(file);
  const ask = programs.get(project) ?? startProgram(file, project);
  programs.set(project, ask);
  const answer = ask(JSON.stringify({ file, text }));
  const named = (/** @type {string} */ messages) => messages.replace(/^-:/gm, () => `${name}:`).trim();
  if ('errors' in answer) {
    programs.delete(project);
    throw new Error(named(answer.errors));
  }
  const reply = JSON.parse(answer.reply);
  for (const warning of reply.warnings) console.warn(named(warning));
  return reply.text;
}

/**
 * The line of a block in its file. Generators remove front matter and expand includes before they parse, so this looks
 * for the block's text. A block that is not in the file keeps the parser's line.
 * @param {Block} block
 * @param {Page} page
 */
function lineInFile({ line, script }, { file, text }) {
  if (!file || !existsSync(file)) return line;
  const linesOf = (/** @type {string} */ whole) => whole.split(/\r\n?|\n/).map((one) => one.trim());
  const parsed = linesOf(text);
  const wanted = parsed.slice(line - 1, line + linesOf(script.trimEnd()).length);
  const startsIn = (/** @type {string[]} */ lines) =>
    lines.flatMap((_, start) => (wanted.every((one, index) => one === lines[start + index]) ? [start + 1] : []));
  return startsIn(linesOf(readFileSync(file, 'utf8')))[startsIn(parsed).indexOf(line)] ?? line;
}

/**
 * Renders a block as HTML. Throws if it is invalid, or if its run contradicts its verdict or the prose before it.
 * @param {Block} block
 * @param {Page} page
 */
function draw(block, page) {
  const { file = '<markdown>' } = page;
  // The block keeps its line numbers, so those in the command's messages are the file's.
  const line = lineInFile(block, page);
  const above = `> ${block.prose.replace(/\s+/g, ' ')}\n`;
  const linesAbove = Math.max(line - 1, block.prose ? 1 : 0);
  const head = linesAbove > 0 ? above + '\n'.repeat(linesAbove - 1) : '';
  const input = `${head}~~~~~~${LANGUAGE} ${block.options}\n${block.script.trimEnd()}\n~~~~~~\n`;
  return renderBlocks(input, file).split('\n').slice(linesAbove).join('\n');
}

/**
 * Renders the blocks of a syntax tree.
 * @param {MdastNode} tree
 * @param {Page} page
 * @param {(node: MdastNode, html: string) => void} replace
 */
function drawTree(tree, page, replace) {
  /** @type {string[]} */
  const texts = [];
  const visit = (/** @type {MdastNode} */ node) => {
    for (const child of node.children ?? []) visit(child);
    const { type, value = '' } = node;
    if (type === 'text' || type === 'inlineCode') texts.push(value);
    else if (!['emphasis', 'strong', 'link'].includes(type)) texts.push(' ');
    if (type !== 'code' || node.lang !== LANGUAGE) return;
    const prose = texts.splice(0).join('').trim();
    replace(node, draw({ prose, options: node.meta ?? '', script: value, line: node.position?.start.line ?? 1 }, page));
  };
  visit(tree);
}

/** A JSX `div`. @param {Record<string, unknown>} values - of its attributes */
function jsxDiv(values) {
  const attributes = Object.entries(values).map(([name, value]) => ({ type: 'mdxJsxAttribute', name, value }));
  return { type: 'mdxJsxFlowElement', name: 'div', attributes, children: [], data: {} };
}

/** Builds `<div dangerouslySetInnerHTML={{ __html: html }} />`. @param {string} html */
function asJsx(html) {
  const [key, value] = ['__html', html].map((text) => ({ type: 'Literal', value: text }));
  const expression = { type: 'ObjectExpression', properties: [{ type: 'Property', kind: 'init', key, value }] };
  const estree = { type: 'Program', body: [{ type: 'ExpressionStatement', expression }] };
  return jsxDiv({ dangerouslySetInnerHTML: { type: 'mdxJsxAttributeValueExpression', data: { estree } } });
}

/** @param {{jsx?: boolean}} [options] @returns {(tree: MdastNode, file: {path?: string}) => void} */
export function remarkLab({ jsx = false } = {}) {
  return (tree, file) =>
    drawTree(tree, { file: file.path, text: String(file) }, (node, html) => {
      Object.assign(node, jsx ? asJsx(html) : { type: 'html', value: html });
    });
}

const OPENING_TAG = /<consensus-lab(?=[\s>])(?:"[^"]*"|'[^']*'|[^"'>])*>/g;
const SCRIPT_TAG = /<script\s[^>]*?\btype=["']?text\/consensus-lab(-plugin)?\b[^>]*>/;
const VUE_ATTRIBUTE = /\s(?:[:@]|v-|ref=)/;

/**
 * Rewrites handwritten elements for VitePress, which compiles a page as a Vue template. Vue drops every `<script>`
 * there, and takes a tag without `v-pre` for a component.
 * @param {string} html
 */
function forVue(html) {
  const asText = (/** @type {string} */ text) => text.replace(/[&<{\n]/g, (sign) => `&#${sign.charCodeAt(0)};`);
  return html
    .replace(
      new RegExp(`${SCRIPT_TAG.source}(.*?)</script>`, 'gs'),
      (_, plugin, text) =>
        `<pre v-pre hidden class="lab-${plugin ? 'plugin' : 'script'}">${asText(text.trimStart())}</pre>`,
    )
    .replace(OPENING_TAG, (tag) => (VUE_ATTRIBUTE.test(tag) ? tag : tag.replace(LANGUAGE, '$& v-pre')));
}

/** Only VitePress gives a page this property. @param {{relativePath?: string} | undefined} env */
const isVitePress = (env) => env?.relativePath !== undefined;

/**
 * A rule of markdown-it that makes one HTML block of an element with a script, which may have blank lines.
 * @param {any} state
 * @param {number} first
 * @param {number} end
 */
function elementBlock(state, first, end) {
  const linesUpTo = (/** @type {number} */ next) => state.getLines(first, next, state.blkIndent, true);
  if (!isVitePress(state.env) || !/^\s*<consensus-lab[\s>]/.test(linesUpTo(first + 1))) return false;
  const [element = ''] = /^.*?<\/consensus-lab>/s.exec(linesUpTo(end)) ?? [];
  if (!SCRIPT_TAG.test(element)) return false;
  state.line = first + element.split('\n').length;
  Object.assign(state.push('html_block', '', 0), { content: linesUpTo(state.line), map: [first, state.line] });
  return true;
}

/** @param {{tokens: Token[], env?: {relativePath?: string}}} state */
function protectElements({ tokens, env }) {
  if (!isVitePress(env)) return;
  for (const token of tokens.flatMap((one) => one.children ?? [one])) {
    if (!token.type.startsWith('html_')) continue;
    token.content = forVue(token.content);
    if (!SCRIPT_TAG.test(token.content)) continue;
    const advice = 'Put a blank line before the element, or use a fenced block.';
    throw new Error(`${env?.relativePath}: VitePress would drop the script of a <consensus-lab>. ${advice}`);
  }
}

/** The files that a block names. @param {string[]} options @param {string} file - its document */
function filesOf(options, file) {
  const named = options.flatMap((option) => /^(?:src|plugin)=(.+)/.exec(option)?.[1] ?? []);
  return named.map((name) => path.resolve(path.dirname(file), name));
}

/** @param {any} md - a MarkdownIt */
export function markdownItLab(md) {
  md.block.ruler.before('html_block', LANGUAGE, elementBlock);
  md.core.ruler.push(`${LANGUAGE}-elements`, protectElements);
  /** The text that each list of tokens was parsed from. @type {WeakMap<Token[], string>} */
  const texts = new WeakMap();
  md.core.ruler.push(LANGUAGE, (/** @type {{tokens: Token[], src: string}} */ { tokens, src }) => {
    texts.set(tokens, src);
  });
  const wordsOf = (/** @type {Token} */ { info }) => info.trim().split(/\s+/);
  const isFigure = (/** @type {Token} */ token) => token.type === 'fence' && wordsOf(token)[0] === LANGUAGE;
  const usual = md.renderer.rules.fence;
  /**
   * @param {Token[]} tokens
   * @param {number} at
   * @param {[settings: unknown, env?: {path?: string, realPath?: string, includes?: string[]}]} rest
   */
  md.renderer.rules.fence = (tokens, at, ...rest) => {
    const token = tokens[at];
    if (!token || !isFigure(token)) return usual(tokens, at, ...rest);
    const since = tokens.slice(tokens.slice(0, at).findLastIndex(isFigure) + 1, at);
    const block = {
      prose: since.flatMap(({ type, content }) => (type === 'inline' ? content : [])).join(' '),
      options: wordsOf(token).slice(1).join(' '),
      script: token.content,
      line: (token.map?.[0] ?? 0) + 1,
    };
    // After one of VitePress's `rewrites`, only `realPath` exists on the disk.
    const [, env] = rest;
    const file = env?.realPath ?? env?.path;
    // `vitepress dev` renders the page again when one of these changes.
    if (file && isVitePress(/** @type {object} */ (env))) env?.includes?.push(...filesOf(wordsOf(token), file));
    const html = draw(block, { file, text: texts.get(tokens) ?? '' });
    // VitePress compiles pages as Vue templates. Without v-pre, Vue would treat the element as an unknown component.
    return `<div v-pre>${html}</div>\n`;
  };
}

/** Copies the files that the labs of a built site load. @param {string} site */
function copyFiles(site) {
  const [program, ...args] = findProgram(site);
  const copy = [...args, 'copy', site, path.join(site, FILES)];
  const { status, stderr, error } = spawnSync(program, copy, { encoding: 'utf8' });
  if (status !== 0) throw error ?? new Error(stderr.trim());
}

/** The address of a copied file. @param {string} base - the site's path on its server @param {string} file */
const addressOf = (base, file) => `${base.replace(/\/$/, '')}/${FILES}/${file}`;

/** @param {string} name - of a file in this package */
const inPackage = (name) => fileURLToPath(new URL(`../${name}`, import.meta.url));

/**
 * The tags that load the copied files. Without the preloads, the controls would take two more round trips.
 * @param {string} base
 * @returns {[tag: string, attributes: Record<string, string>][]}
 */
function headTags(base) {
  /** @type {ReturnType<typeof headTags>} */
  const tags = [['link', { rel: 'stylesheet', href: addressOf(base, 'embed.css') }]];
  for (const file of JSON.parse(readFileSync(inPackage('figure-scripts.json'), 'utf8'))) {
    const url = addressOf(base, file);
    tags.push(
      file === 'element.js' ? ['script', { type: 'module', src: url }] : ['link', { rel: 'modulepreload', href: url }],
    );
  }
  return tags;
}

/** A development server has no built pages to read, so it takes all files from the package. */
const sourceFiles = () => ['element.js', 'embed.css'].map(inPackage);

/** @param {any} [config] - VitePress's */
export function vitePressLab(config = {}) {
  const { markdown = {}, vite = {}, transformHead, buildEnd } = config;
  const inDevelopment = {
    name: LANGUAGE,
    apply: 'serve',
    /** @param {string} code @param {string} id */
    transform(code, id) {
      if (!id.includes('/vitepress/dist/client/app/index.js')) return null;
      return `${code}\n${sourceFiles()
        .map((file) => `import ${JSON.stringify(file)};`)
        .join('')}`;
    },
  };
  return {
    ...config,
    markdown: {
      ...markdown,
      config(/** @type {any} */ md) {
        md.use(markdownItLab);
        return markdown.config?.(md);
      },
    },
    vite: { ...vite, plugins: [inDevelopment, ...(vite.plugins ?? [])] },
    async transformHead(/** @type {{siteData: {base: string}}} */ context) {
      return [...headTags(context.siteData.base), ...((await transformHead?.(context)) ?? [])];
    },
    buildEnd(/** @type {{outDir: string}} */ site) {
      copyFiles(site.outDir);
      return buildEnd?.(site);
    },
  };
}

/** @param {{baseUrl: string}} context */
export function docusaurusLab({ baseUrl }) {
  if (process.env['NODE_ENV'] !== 'production') return { name: LANGUAGE, getClientModules: sourceFiles };
  return {
    name: LANGUAGE,
    injectHtmlTags: () => ({ headTags: headTags(baseUrl).map(([tagName, attributes]) => ({ tagName, attributes })) }),
    postBuild: (/** @type {{outDir: string}} */ { outDir }) => copyFiles(outDir),
  };
}

/**
 * The plugins for Astro's two Markdown processors, remark and Sätteri.
 * @param {(error: unknown) => void} onError - is called before the error is thrown
 */
function astroPlugins(onError) {
  /** @param {MdastNode} tree @param {Page} page @param {(node: MdastNode, figure: object) => void} replace */
  const drawPage = (tree, page, replace) => {
    // The class keeps Starlight's styles for prose out of the figure.
    const figureOf = (/** @type {string} */ html) =>
      page.file?.endsWith('.mdx')
        ? jsxDiv({ class: 'not-content', 'set:html': html })
        : { type: 'html', value: `<div class="not-content">${html}</div>` };
    try {
      drawTree(tree, page, (node, html) => replace(node, figureOf(html)));
    } catch (error) {
      onError(error);
      throw error;
    }
  };
  // Astro reuses a rendered page until its text or the configuration changes. It would miss a changed script or
  // plug-in, and Astro 5 even reuses a page that has failed. So each start has a different configuration.
  const id = randomUUID();
  /** @type {ReturnType<typeof remarkLab>} */
  const transform = (tree, file) => drawPage(tree, { file: file.path, text: String(file) }, Object.assign);
  return {
    remark: [() => transform, { id }],
    satteri: {
      name: LANGUAGE,
      id,
      options: { position: true },
      /**
       * @param {MdastNode} tree
       * @param {{fileURL?: URL, source: string, replaceNode: (node: MdastNode, figure: object) => void}} context
       */
      before(tree, context) {
        const page = { file: context.fileURL && fileURLToPath(context.fileURL), text: context.source };
        drawPage(tree, page, (node, figure) => context.replaceNode(node, figure));
      },
    },
  };
}

export function astroLab() {
  /** @type {unknown} */
  let firstError;
  let isStatic = false;
  const hooks = {
    /**
     * @param {{config: any, command: string, updateConfig: (more: object) => void,
     *   injectScript: (...args: string[]) => void}} astro
     */
    'astro:config:setup'({ config, command, updateConfig, injectScript }) {
      const { remark, satteri } = astroPlugins((error) => (firstError ??= error));
      const { processor } = config.markdown;
      if (!processor) updateConfig({ markdown: { remarkPlugins: [remark] } });
      else if (processor.name === 'unified') processor.options.remarkPlugins.unshift(remark);
      else if (processor.name === 'satteri') processor.options.mdastPlugins.unshift(satteri);
      else throw new Error(`consensus-lab needs the Markdown processor unified or satteri, not ${processor.name}.`);
      // Before Vite 8, pre-bundling separates the element from its wasm modules.
      updateConfig({ vite: { optimizeDeps: { exclude: ['consensus-lab'] } } });
      // Pages that a server renders on demand cannot be read at build time, so all files are bundled for them.
      isStatic = command === 'build' && !config.adapter;
      if (isStatic) injectScript('head-inline', `import(${JSON.stringify(addressOf(config.base, 'element.js'))});`);
      else injectScript('page', "import 'consensus-lab';");
      // In Astro 7 this does not reach the pages of other integrations, such as Starlight's.
      injectScript('page-ssr', "import 'consensus-lab/embed.css';");
    },
    // Astro 5 only logs an error in a content collection, and would publish the page empty.
    'astro:build:start'() {
      if (firstError) throw firstError;
    },
    /** @param {{dir: URL}} astro */
    'astro:build:done'({ dir }) {
      if (isStatic) copyFiles(fileURLToPath(dir));
    },
  };
  return { name: LANGUAGE, hooks };
}
