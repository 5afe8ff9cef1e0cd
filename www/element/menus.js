/**
 * What opens above the page: a node's menu beside its name, the choice of columns, the help, and the form that asks a
 * node.
 */

/**
 * @param {import('./needs.js').Needs<'root' | 'layout' | 'shown' | 'drawing' | 'signal'>} needs
 */
export function createMenus({ root, layout, shown, drawing, signal }) {
  /** @param {string} node @returns {HTMLElement | null} */
  function nodeButton(node) {
    return layout.panes[shown.tab].querySelector(`button[data-node="${node}"]`);
  }

  /** @param {number} node */
  function openMenu(node) {
    shown.menuNode = node;
    // Beside the table the picture has a button for each node, too.
    const pressed = /** @type {HTMLElement | null} */ (layout.main.querySelector(`[data-node="${node}"]:focus`));
    const anchor = pressed ?? nodeButton(String(node));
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
    layout.columnMenu.showPopover();
    drawing.draw();
    const anchor = /** @type {HTMLElement | null} */ (layout.panes.state.querySelector('.more-columns button'));
    if (anchor) placeBeside(layout.columnMenu, anchor);
    /** @type {HTMLElement | null} */ (layout.columnMenu.querySelector('.column-choices input'))?.focus();
  }

  function openViewMenu() {
    layout.viewMenu.showPopover();
    placeBeside(layout.viewMenu, layout.moreTabs);
    /** @type {HTMLElement | null} */ (layout.viewMenu.querySelector('button:not([hidden])'))?.focus();
  }

  function openPauseMenu() {
    const anchor = /** @type {HTMLElement} */ (layout.player.querySelector('.pauses'));
    layout.pauseMenu.showPopover();
    placeBeside(layout.pauseMenu, anchor);
    // The player stays in sight below it.
    const top = anchor.getBoundingClientRect().top - layout.pauseMenu.offsetHeight - 6;
    layout.pauseMenu.style.top = `${Math.max(8, top)}px`;
    layout.pauseMenu.querySelector('input')?.focus();
  }

  /**
   * Opens the requests with a node already chosen.
   * @param {string} name
   */
  function ask(name) {
    hideMenu();
    const { details, body } = layout.panels.requests;
    details.open = true;
    drawing.draw();
    for (const field of body.querySelectorAll('select')) {
      if (field.getAttribute('aria-label')?.endsWith(': at')) field.value = name;
    }
    details.scrollIntoView({ block: 'center' });
    /** @type {HTMLElement | null} */ (body.querySelector('input, select'))?.focus();
  }

  layout.menu.addEventListener(
    'toggle',
    (event) => {
      if (/** @type {ToggleEvent} */ (event).newState !== 'closed') return;
      shown.menuNode = null;
      // Browsers do not agree on where the focus goes from here.
      if (!root.activeElement || layout.menu.contains(root.activeElement))
        nodeButton(layout.menu.dataset['node'] ?? '')?.focus();
    },
    { signal },
  );

  return { openMenu, hideMenu, openColumnMenu, openViewMenu, openPauseMenu, ask };
}

/**
 * Puts a panel below the thing it belongs to, inside the window.
 * @param {HTMLElement} panel
 * @param {HTMLElement} anchor
 */
function placeBeside(panel, anchor) {
  const at = anchor.getBoundingClientRect();
  const size = panel.getBoundingClientRect();
  const room = { width: document.documentElement.clientWidth, height: window.innerHeight };
  const top = at.bottom + 6 + size.height <= room.height ? at.bottom + 6 : Math.max(8, room.height - size.height - 8);
  panel.style.left = `${Math.max(8, Math.min(at.left, room.width - size.width - 8))}px`;
  panel.style.top = `${top}px`;
}
