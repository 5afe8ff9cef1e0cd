/** The addresses of the home screen: the bare one, `#home`, and `#home/PROTOCOL`. index.html repeats this rule. */

/** @returns {string | null} the protocol's key, '' for the first one, and null if the address opens something else */
export function homeInAddress() {
  const [isNamed, key = ''] = /^#home(?:\/(.*))?$/.exec(location.hash) ?? [];
  if (isNamed) return key;
  if (location.hash !== '' || /[?&](core|plugin|src)=/.test(location.search)) return null;
  // Any run has the bare address until it first pauses.
  return history.state?.run && !history.state.isHome ? null : '';
}
