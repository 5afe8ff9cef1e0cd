/**
 * Opens and places the popovers, and reveals sections of the tool panel.
 */

import { PANELS } from '../layout.js';

/**
 * @param {import('../needs.js').Needs<'root' | 'layout' | 'shown' | 'drawing' | 'signal'>} needs
 */
export function createMenus({ root, layout, shown, drawing, signal }) {
  /** The button that has opened the node menu. @type {HTMLElement | null} */
  let anchor = null;

  /** @param {string} node @returns {HTMLElement | null} */
  function nodeButton(node) {
    const pane = layout.panes[shown.tab];
    const card = pane.querySelector('.moment[aria-current]') ?? pane.querySelector('.live-card');
    return (card ?? pane).querySelector(`button[data-node="${node}"]`);
  }

  /** @param {number} node */
  function openMenu(node) {
    shown.menuNode = node;
    // The picture and the tool panel have buttons for nodes too.
    const pressed = /** @type {HTMLElement | null} */ (layout.body.querySelector(`[data-node="${node}"]:focus`));
    anchor = pressed ?? nodeButton(String(node));
    drawing.draw();
    layout.menu.showPopover();
    if (anchor) placeBeside(layout.menu, anchor);
    /** @type {HTMLElement | null} */ (
      layout.menu.querySelector('.offers button') ?? layout.menu.querySelector('button')
    )?.focus();
  }

  function hideMenu() {
    shown.menuNode = null;
    layout.menu.hidePopover();
  }

  function openColumnMenu() {
    layout.viewMenu.hidePopover();
    layout.columnMenu.showPopover();
    drawing.draw();
    const own = layout.main.querySelector(shown.series ? '.steps-columns' : '.more-columns button');
    placeBeside(layout.columnMenu, /** @type {HTMLElement | null} */ (own) ?? layout.player.view);
    /** @type {HTMLElement | null} */ (layout.columnMenu.querySelector('.column-choices input'))?.focus();
  }

  function openViewMenu() {
    layout.viewMenu.showPopover();
    drawing.draw();
    placeBeside(layout.viewMenu, layout.player.view);
    /** @type {HTMLElement | null} */ (layout.viewMenu.querySelector('[aria-pressed="true"]'))?.focus();
  }

  /**
   * Selects the tab that has this section, and scrolls the tool panel to it.
   * @param {import('../layout.js').PanelId} id
   */
  function openPanel(id) {
    const { section } = layout.panels[id];
    Object.assign(shown, { tool: PANELS.find((panel) => panel.id === id)?.tool, isToolWanted: true });
    shown.onTools?.();
    if (shown.failure !== undefined) shown.isExplained = false;
    if (section instanceof HTMLDetailsElement) section.open = true;
    drawing.draw();
    layout.toolBody.scrollTop = section.offsetTop;
  }

  /** Opens the request forms with a node selected. @param {string} name */
  function ask(name) {
    hideMenu();
    openPanel('requests');
    const { body } = layout.panels.requests;
    body.dataset['asked'] = name;
    drawing.draw();
    /** @type {HTMLElement | null} */ (body.querySelector('input, select'))?.focus();
  }

  layout.menu.addEventListener(
    'toggle',
    (event) => {
      if (/** @type {ToggleEvent} */ (event).newState !== 'closed') return;
      shown.menuNode = null;
      // Browsers do not agree on where the focus goes from here.
      if (!root.activeElement || layout.menu.contains(root.activeElement))
        (anchor?.isConnected ? anchor : nodeButton(layout.menu.dataset['node'] ?? ''))?.focus();
    },
    { signal },
  );

  return { openMenu, hideMenu, openColumnMenu, openViewMenu, openPanel, ask };
}

/**
 * Puts a popover below its anchor, or else above it, and inside the window.
 * @param {HTMLElement} panel
 * @param {HTMLElement} anchor
 */
function placeBeside(panel, anchor) {
  const at = anchor.getBoundingClientRect();
  const size = panel.getBoundingClientRect();
  const viewport = { width: document.documentElement.clientWidth, height: window.innerHeight };
  const top = at.bottom + 6 + size.height <= viewport.height ? at.bottom + 6 : Math.max(8, at.top - size.height - 6);
  panel.style.left = `${Math.max(8, Math.min(at.left, viewport.width - size.width - 8))}px`;
  panel.style.top = `${top}px`;
}
