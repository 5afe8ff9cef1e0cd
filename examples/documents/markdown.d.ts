/**
 * `consensus-lab/markdown`: renders each fenced block of the language `consensus-lab` as a figure, in Node.js. A wrong
 * figure throws an error that starts with its file and line. The types depend on none of the tools' own.
 */

/** A remark plugin. With `jsx` it writes JSX in place of raw HTML, which MDX does not accept. */
export function remarkLab(options?: { jsx?: boolean }): (tree: object, file: object) => void;

/** A markdown-it plugin. It takes the document's path from the environment: `md.render(text, { path })`. */
export function markdownItLab(md: { renderer: object }): void;

/** Adds the figures and their files to a VitePress configuration. */
export function vitePressLab<Config extends object>(config?: Config): Config;

/** A Docusaurus plugin that loads the element, and copies the files that the site's labs use. `remarkLab` draws the figures. */
export function docusaurusLab(context: { baseUrl: string }): { name: string };

/** An integration for Astro and Starlight. It also loads the element. Starlight needs `embed.css` in `customCss`. */
export function astroLab(): { name: string; hooks: Record<string, (options: unknown) => void> };
