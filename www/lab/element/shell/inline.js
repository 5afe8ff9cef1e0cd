/** The script and the plug-in among the element's children. */

/**
 * Some routers recreate a page's scripts without their `type`. Of those, the plug-in is the one that exports something.
 * @param {Element} host @param {boolean} isPlugin
 */
function untyped(host, isPlugin) {
  const scripts = [...host.querySelectorAll(':scope > script:not([type], [src])')];
  return scripts.find(({ textContent }) => /^\s*export\b/m.test(textContent ?? '') === isPlugin);
}

/** @param {Element} host */
export function inlinePlugin(host) {
  return (host.querySelector('script[type="text/consensus-lab-plugin"], .lab-plugin') ?? untyped(host, true))
    ?.textContent;
}

/** @param {Element} host */
export function inlineScript(host) {
  const child = host.querySelector('script[type="text/consensus-lab"], .lab-script') ?? untyped(host, false);
  // Line 1 is the one after the start tag. For a `<pre>`, the HTML parser sees to that.
  return child?.localName === 'script' ? child.textContent?.replace(/^\n/, '') : child?.textContent;
}
