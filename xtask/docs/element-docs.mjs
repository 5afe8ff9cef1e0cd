// Generates the element's reference from the tables in www/lab/element/shell/attributes.js and element-api.mjs: Markdown tables,
// TypeScript declarations and a custom elements manifest.

import { EVENTS, METHODS, PARTS, PROPERTIES, STYLES } from './element-api.mjs';
import { ATTRIBUTES, WORDS } from '../../www/lab/element/shell/attributes.js';

/** @typedef {import('../../www/lab/element/shell/attributes.js').Attribute} Attribute */
/** @typedef {Attribute & {attribute: string, property: string, values: string, words: string}} Row */

const HEAD =
  '// Written by the build. The tables of the element are in xtask/docs/element-api.mjs and www/lab/element/shell/attributes.js.\n';

/** Each attribute with its documentation, in table order. @type {Row[]} */
export const rows = Object.entries(ATTRIBUTES).map(([attribute, row]) => ({
  attribute,
  property: attribute,
  ...row,
  ...WORDS[/** @type {keyof typeof ATTRIBUTES} */ (attribute)],
}));

/** @param {string} type */
function typeWords(type) {
  return type.replaceAll("'", '').replaceAll(' | ', '` `');
}

function attributeTable() {
  const lines = rows.map(
    ({ attribute, property, values, words }) =>
      `| \`${attribute}\` | ${property === attribute ? '' : `\`${property}\``} | \`${typeWords(values)}\` | ${words} |\n`,
  );
  return `| attribute | property, if its name differs | values | what it does |\n|---|---|---|---|\n${lines.join('')}`;
}

function memberTable() {
  const lines = [
    ...PROPERTIES.map(({ name, words }) => `| \`${name}\` | ${words} |\n`),
    ...METHODS.map(({ name, takes, words }) => `| \`${name}(${takes.replaceAll('|', '\\|')})\` | ${words} |\n`),
  ];
  return `| property or method | |\n|---|---|\n${lines.join('')}`;
}

function eventTable() {
  const lines = EVENTS.map(({ name, detail, words }) => {
    const fields = [...detail.matchAll(/(\w+)\??:/g)].map(([, field]) => `\`${field}\``).join(', ');
    return `| \`${name}\` | ${fields} | ${words} |\n`;
  });
  return `| event | fields of \`detail\` | |\n|---|---|---|\n${lines.join('')}`;
}

function styleTable() {
  const lines = STYLES.map(({ name, words }) => `| \`${name}\` | ${words} |\n`);
  const parts = PARTS.map((part) => `\`${part}\``).join(', ');
  return `| custom property | |\n|---|---|\n${lines.join('')}\nParts, for \`::part()\`: ${parts}.\n`;
}

/** The generator of each table, by the name in its marker comments. @type {Record<string, () => string>} */
const TABLES = { attributes: attributeTable, members: memberTable, events: eventTable, styles: styleTable };

/**
 * Replaces the text between each pair of marker comments with the generated table.
 * @param {string} markdown
 */
export function withTables(markdown) {
  return markdown.replace(
    /(<!-- (\w+): written[^\n]*-->\n)[\s\S]*?(<!-- \/\2 -->)/g,
    (_, begin, name, end) => `${begin}\n${TABLES[name]?.()}\n${end}`,
  );
}

/** @param {string} words @param {string} [indent] */
function comment(words, indent = '  ') {
  return `${indent}/** ${words} */\n`;
}

/** The types of the package's main module. */
export function elementTypes() {
  const settable = rows.map(
    ({ property, values, words }) => `${comment(words)}  ${property}?: ${values} | null | undefined;\n`,
  );
  const attributes = rows
    .filter(({ property }) => property !== 'frame')
    .flatMap(({ property, values, words, isFlag }) => [
      `${comment(words)}  get ${property}(): ${isFlag ? 'boolean' : 'string'};\n`,
      `  set ${property}(value: ${values} | null | undefined);\n`,
    ]);
  const properties = PROPERTIES.map(
    ({ name, type, words, isWritable }) => `${comment(words)}  ${isWritable ? '' : 'readonly '}${name}: ${type};\n`,
  );
  const methods = METHODS.map(({ name, takes, gives, words }) => `${comment(words)}  ${name}(${takes}): ${gives};\n`);
  const events = EVENTS.map(({ name, detail, words }) => `${comment(words)}  '${name}': CustomEvent<${detail}>;\n`);
  return `${HEAD}import type { Diagnostic, Difference, Lab, Outcome, Status } from './types/messages.js';
import type { Cards } from './viewer.js';

export type { Cards, Diagnostic, Difference, Lab, Outcome, Status };

/** The element's options. Each is both an attribute and a property. */
export interface ConsensusLabProperties {
${settable.join('')}}

export interface ConsensusLabEventMap extends HTMLElementEventMap {
${events.join('')}}

export class ConsensusLab extends HTMLElement {
${attributes.join('')}  /** The shown frame, or the requested frame while the lab is loading. */
  get frame(): number;
  set frame(value: string | number | null | undefined);
${properties.join('')}${methods.join('')}  addEventListener<K extends keyof ConsensusLabEventMap>(
    type: K,
    listener: (this: ConsensusLab, event: ConsensusLabEventMap[K]) => unknown,
    options?: boolean | AddEventListenerOptions,
  ): void;
  addEventListener(
    type: string,
    listener: EventListenerOrEventListenerObject,
    options?: boolean | AddEventListenerOptions,
  ): void;
}

declare global {
  interface HTMLElementTagNameMap {
    'consensus-lab': ConsensusLab;
  }
}
`;
}

/**
 * Type declarations for frameworks' templates. Each is a separate module, because it augments that framework's types.
 * @type {Record<string, string>}
 */
export const FRAMEWORK_TYPES = {
  react: `${HEAD}import type { DetailedHTMLProps, HTMLAttributes } from 'react';
import type { ConsensusLab, ConsensusLabProperties } from './element.js';

declare module 'react' {
  namespace JSX {
    interface IntrinsicElements {
      'consensus-lab': DetailedHTMLProps<HTMLAttributes<ConsensusLab>, ConsensusLab> & ConsensusLabProperties;
    }
  }
}
`,
  vue: `${HEAD}import type { DefineComponent } from 'vue';
import type { ConsensusLabProperties } from './element.js';

declare module 'vue' {
  interface GlobalComponents {
    'consensus-lab': DefineComponent<ConsensusLabProperties>;
  }
}
`,
  svelte: `${HEAD}import type { HTMLAttributes } from 'svelte/elements';
import type { ConsensusLab, ConsensusLabProperties } from './element.js';

declare module 'svelte/elements' {
  interface SvelteHTMLElements {
    'consensus-lab': HTMLAttributes<ConsensusLab> & ConsensusLabProperties;
  }
}
`,
};

/** For editors and catalogues: https://github.com/webcomponents/custom-elements-manifest */
export function manifest() {
  const fields = [
    ...rows.map(({ attribute, property, values, words }) => ({
      kind: 'field',
      name: property,
      type: { text: values },
      description: words,
      attribute,
    })),
    ...PROPERTIES.map(({ name, type, words, isWritable }) => ({
      kind: 'field',
      name,
      type: { text: type },
      description: words,
      ...(isWritable ? {} : { readonly: true }),
    })),
    ...METHODS.map(({ name, gives, words }) => ({
      kind: 'method',
      name,
      return: { type: { text: gives } },
      description: words,
    })),
  ];
  const declaration = {
    kind: 'class',
    customElement: true,
    name: 'ConsensusLab',
    tagName: 'consensus-lab',
    description: 'A live cluster, its tables over time, faults and branches.',
    superclass: { name: 'HTMLElement' },
    attributes: rows.map(({ attribute, property, values, words }) => ({
      name: attribute,
      fieldName: property,
      type: { text: values },
      description: words,
    })),
    members: fields,
    events: EVENTS.map(({ name, detail, words }) => ({
      name,
      type: { text: `CustomEvent<${detail}>` },
      description: words,
    })),
    slots: [
      { name: '', description: 'Fallback content, shown until the lab has loaded and without JavaScript.' },
      { name: 'guide', description: 'Content of the host page, shown above the run.' },
    ],
    cssProperties: STYLES.map(({ name, words }) => ({ name, description: words })),
    cssParts: PARTS.map((name) => ({ name })),
  };
  const path = 'element.js';
  const exported = { name: 'ConsensusLab', module: path };
  return {
    schemaVersion: '1.0.0',
    readme: 'README.md',
    modules: [
      {
        kind: 'javascript-module',
        path,
        declarations: [declaration],
        exports: [
          { kind: 'js', name: 'ConsensusLab', declaration: exported },
          { kind: 'custom-element-definition', name: 'consensus-lab', declaration: exported },
        ],
      },
    ],
  };
}
