/**
 * Parses the element's display attributes into settings.
 */

/** @typedef {import('../../element.js').ConsensusLab} ConsensusLab */
/** @typedef {ReturnType<typeof readLook>} Look */

/** The setting that each attribute controls. @type {Record<string, keyof Look>} */
const LOOK_PARTS = {
  view: 'tab',
  columns: 'columns',
  controls: 'controls',
  speed: 'speed',
  nohotkeys: 'hasKeys',
  label: 'label',
  'lab-page': 'labPage',
};
/** Maps values of the `view` attribute to tabs. */
/** @type {Record<string, import('../../view/commands.js').Tab>} */
const VIEWS = {
  table: 'state',
  'over-time': 'over-time',
  relations: 'relations',
  inside: 'inside',
  messages: 'messages',
  picture: 'picture',
  'space-time': 'space-time',
  clients: 'clients',
  logs: 'logs',
};

/** @param {ConsensusLab} element */
export function readLook(element) {
  const { controls } = element;
  return {
    tab: VIEWS[element.view] ?? null,
    controls: /** @type {'full' | 'mini' | 'none'} */ (controls === 'full' || controls === 'none' ? controls : 'mini'),
    columns: element.columns,
    speed: readSpeed(element.speed),
    hasKeys: !element.nohotkeys,
    hasPageKeys: element.keys === 'page',
    label: element.label,
    labPage: element.labPage,
    // The lab's page sets these two.
    isFramed: element.hasAttribute('data-framed'),
    tool: element.dataset['tool'],
  };
}

/**
 * Reads only the setting of one attribute, so that changing `speed`, for example, does not reset the user's view.
 * @param {ConsensusLab} element
 * @param {string} attribute
 * @returns {Partial<Look>}
 */
export function readPart(element, attribute) {
  const part = LOOK_PARTS[attribute];
  return part ? { [part]: readLook(element)[part] } : {};
}

/** @param {string | null} text */
function readSpeed(text) {
  if (text === 'top') return Infinity;
  if (text === 'follow') return 0;
  const speed = Number(text);
  return Number.isFinite(speed) && speed > 0 ? Math.min(speed, 1000) : 1;
}
