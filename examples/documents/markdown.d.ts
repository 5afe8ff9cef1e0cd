/**
 * `consensus-lab/markdown`: renders each fenced block of the language `consensus-lab` as a figure, in Node.js. A wrong
 * figure throws an error that starts with its file and line. The types depend on none of the tools' own.
 */

/** A remark plugin. With `jsx` it writes JSX in place of raw HTML, which MDX does not accept. */
export function remarkLab(options?: { jsx?: boolean }): (tree: object, file: object) => void;

/** A markdown-it plugin. It takes the document's path from the environment: `md.render(text, { path })`. */
export function markdownItLab(md: { renderer: object }): void;

/** An integration for Astro and Starlight. It also loads the element. Starlight needs `embed.css` in `customCss`. */
export function astroLab(): { name: string; hooks: Record<string, (options: unknown) => void> };
