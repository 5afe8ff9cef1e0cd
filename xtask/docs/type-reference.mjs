// Generates reference pages from the package's type declarations, so that the handbook says what an editor shows.

import { sourceOf } from '../build/copies.mjs';
import { Stop } from '../shell.mjs';
import { GENERATED } from './markdown.mjs';

/** @typedef {import('@lezer/common').SyntaxNode} SyntaxNode */

/** Each page's title, and the guide that introduces it, by the name of its module. */
const MODULES = {
  plugin: ['Plug-in API', '[A protocol in JavaScript](../handbook/js-protocol.md)'],
  runtime: ['Runtime and group API', '[Running nodes in real time](../handbook/real-time.md)'],
  step: ['Step API', '[Call the step yourself](../handbook/real-time.md#call-the-step-yourself)'],
};
const DECLARATIONS = ['InterfaceDeclaration', 'TypeAliasDeclaration', 'FunctionDeclaration'];
const MEMBERS = ['PropertyType', 'MethodType'];

/** The outermost nodes of these kinds below a node. @param {SyntaxNode} node @param {string[]} kinds @returns {SyntaxNode[]} */
function below(node, kinds) {
  const found = [];
  for (let child = node.firstChild; child; child = child.nextSibling) {
    if (kinds.includes(child.name)) found.push(child);
    else found.push(...below(child, kinds));
  }
  return found;
}

/** The doc comment directly above a node, as one line. @param {SyntaxNode} node @param {string} source */
function docOf(node, source) {
  const before = source.slice(0, node.from);
  const [, comment = ''] = /^\/\*\*(.*?)\*\/\n *(?:export )?$/s.exec(before.slice(before.lastIndexOf('/**'))) ?? [];
  return comment.replace(/\n *\*?/g, '').trim();
}

/** @param {string} text */
const withoutComments = (text) => text.replace(/ *\/\*\*.*?\*\/\n/gs, '');

/**
 * The list items of a type's members. An inner member that has no comment is shown only in its owner's signature.
 * @param {SyntaxNode} owner @param {string} source @param {string} indent
 * @returns {string[]}
 */
function memberItems(owner, source, indent) {
  return below(owner, MEMBERS).flatMap((member) => {
    const doc = docOf(member, source);
    if (doc === '' && owner.name !== 'InterfaceDeclaration') return [];
    const signature = withoutComments(source.slice(member.from, member.to))
      .replace(/(?<=[(<])\n *|,?\n *(?=[)>])/g, '')
      .replace(/\s+/g, ' ')
      .replaceAll('; }', ' }');
    return [`${indent}- \`${signature}\`${doc && `<br>${doc}`}`, ...memberItems(member, source, `${indent}  `)];
  });
}

/** A section for each interface, type and function. @param {string} source - of a `.d.ts` file */
export async function typeSections(source) {
  const { parser } = await import('@lezer/javascript');
  const { topNode } = parser.configure({ dialect: 'ts' }).parse(source);
  const [error] = below(topNode, ['⚠']);
  if (error) throw new Stop(`The reference cannot read the types at: ${source.slice(error.from).split('\n')[0]}`);
  return below(topNode, DECLARATIONS).map((node) => {
    const name = node.getChild('TypeDefinition') ?? node.getChild('VariableDefinition') ?? node;
    const body = node.name === 'InterfaceDeclaration' ? node.lastChild : null;
    const declaration = withoutComments(source.slice(node.from, body?.from ?? node.to)).trim();
    const heading = `## \`${source.slice(name.from, name.to)}\``;
    const members = memberItems(node, source, '').join('\n');
    return [heading, `\`\`\`ts\n${declaration}\n\`\`\``, docOf(node, source), members].filter(Boolean).join('\n\n');
  });
}

/** @returns {Promise<Map<string, string>>} the pages, by path from the repository's root */
export async function typePages() {
  const pages = new Map();
  for (const [module, [title, guide]] of Object.entries(MODULES)) {
    const about = `These are the types of \`consensus-lab/${module}\`. ${guide} shows them in use.`;
    const sections = await typeSections(sourceOf(`${module}.d.ts`));
    pages.set(`docs/reference/${module}-api.md`, `${[`# ${title}`, GENERATED, about, ...sections].join('\n\n')}\n`);
  }
  return pages;
}
