/**
 * The look of the element: one sheet, made once and shared by all elements of a page.
 */

const SHEET = `
:host {
  --fg: var(--lab-fg, light-dark(#1b1b19, #e8e7e1)); --bg: var(--lab-bg, light-dark(#fdfdfb, #16171a));
  --muted: var(--lab-muted, light-dark(#5c5c57, #a5a49c));
  --line: light-dark(#dbdbd4, #34363b); --line-strong: light-dark(#8f8f88, #6f7178);
  --soft: light-dark(#f4f4ef, #1e2024);
  --accent: var(--lab-accent, light-dark(#0b5394, #8ec1f2));
  --changed: var(--lab-changed, light-dark(#0b5394, #8ec1f2));
  --changed-bg: light-dark(#e7f0f9, #1c2d40);
  --failed: var(--lab-failed, light-dark(#a81b12, #ff9d93)); --failed-bg: light-dark(#fbeae8, #3b1d1a);
  --ok: var(--lab-ok, light-dark(#1d6b38, #86d29d));
  --leader: light-dark(#7a4b00, #efc06a); --candidate: light-dark(#6a3fa0, #c9abf2);
  --joining: light-dark(#0d6a6a, #7ed0d0);
  --text-face: var(--lab-font, Charter, "Bitstream Charter", "Iowan Old Style", "Source Serif 4", Palatino, Georgia,
    "Liberation Serif", serif);
  --table-face: var(--lab-mono, "Inter", "Segoe UI", Roboto, "Helvetica Neue", Arial, "Liberation Sans", sans-serif);
  --edge: light-dark(#0002, #000b); --radius: var(--lab-radius, 4px); --size: var(--lab-size, 15px);
  display: block; container-type: inline-size; container-name: lab;
}
/* As light or dark as the page says that it is: the colour scheme is inherited. */
:host([theme="light"]) { color-scheme: light; }
:host([theme="dark"]) { color-scheme: dark; }
/* In a hall all text has a contrast of 7:1, on each ground. */
@media screen {
  :host([large]) {
    --muted: var(--lab-muted, light-dark(#4a4a46, #c2c1b9)); --accent: var(--lab-accent, light-dark(#094a85, #96c6f4));
    --changed: var(--lab-changed, light-dark(#094a85, #96c6f4));
    --failed: var(--lab-failed, light-dark(#94160e, #ffaaa1)); --ok: var(--lab-ok, light-dark(#15552b, #86d29d));
    --leader: light-dark(#6a4100, #efc06a); --candidate: light-dark(#5a3290, #d2b8f5);
    --joining: light-dark(#095353, #7ed0d0);
  }
}
/* For beamers that wash out all that is not black or white. */
:host([theme="paper"]) {
  color-scheme: light; --fg: #000; --bg: #fff; --soft: #fff; --muted: #222; --line: #888; --line-strong: #444;
  --changed: #000; --changed-bg: #fff; --failed: #a00000; --failed-bg: #fff;
}
:host([theme="paper"]) :is(tr.is-shown > *, li.is-shown, .is-new > *) {
  box-shadow: inset 0 2px 0 #000, inset 0 -2px 0 #000;
}
/* An embed is as high as the page has made room for, whatever it shows: so nothing around it moves. */
:host(:not([controls="full"])) { height: var(--lab-height, 34em); min-height: var(--lab-min-height, auto); }
:host([controls="none"]) { height: var(--lab-height, 28em); }
:host([hidden]) { display: none; }
:host([large]) { --size: calc(var(--lab-size, 15px) * 22 / 15); }
:host(:fullscreen) { overflow: auto; background: var(--bg); padding: 1.5rem; }
* { box-sizing: border-box; }
[hidden] { display: none !important; }
.visually-hidden {
  position: absolute; width: 1px; height: 1px; margin: -1px; overflow: hidden; clip-path: inset(50%);
  white-space: nowrap;
}

.lab {
  font: var(--size)/1.45 var(--table-face); font-variant-numeric: tabular-nums; color: var(--fg); background: var(--bg);
  display: grid; grid-template-columns: minmax(0, 1fr); align-content: start; min-height: var(--lab-min-height, 0);
  gap: 0 2.2em; outline: none; accent-color: var(--accent); direction: ltr;
}
h2, h3, h4, p, ul, ol, dl, dd, fieldset { margin: 0; padding: 0; }
h3 { font: inherit; font-size: .8em; letter-spacing: .04em; color: var(--muted); font-weight: 600; }
h4 { font: inherit; font-size: .8em; color: var(--muted); margin-top: .8em; }
ul, ol { list-style: none; }
fieldset { border: 0; min-width: 0; }
button, select, input { font: inherit; color: inherit; }
button {
  background: none; border: 1px solid transparent; border-radius: var(--radius); padding: .2em .5em; cursor: pointer;
}
button:hover:not(:disabled) { background: var(--soft); }
button:disabled { color: var(--muted); cursor: default; }
select, input:is([type="text"], [type="search"]) {
  background: var(--bg); border: 1px solid var(--line-strong); border-radius: var(--radius); padding: .2em .4em;
  min-width: 0; max-width: 100%;
}
:focus-visible { outline: 2px solid var(--accent); outline-offset: 1px; }
.quiet { border-color: var(--line-strong); }
.link {
  padding: 0 .1em; border: 0; color: var(--accent); text-decoration: underline; text-underline-offset: .15em;
  text-decoration-thickness: 1px; white-space: nowrap;
}
.tiny { font-size: .78em; padding: .05em .4em; border-color: var(--line); color: var(--muted); }
.tiny:hover { color: var(--fg); }
.help { color: var(--muted); font-size: .87em; }
.bracket { white-space: nowrap; }
.checkbox { display: flex; gap: .4em; align-items: center; min-height: max(24px, 1.9em); }
.checkbox input { margin: 0; }
.icon { width: .85em; height: .85em; flex: none; vertical-align: -.06em; overflow: visible; }
.fill { fill: currentColor; }
.stroke { fill: none; stroke: currentColor; stroke-width: 2; stroke-linecap: round; stroke-linejoin: round; }
.stroke.thin { stroke-width: 1; }

/* Head */
.head {
  display: grid; grid-template-columns: minmax(0, 1fr) max-content; gap: 0 1.5em; align-items: center;
  min-height: 2.4em; border-bottom: 1px solid var(--line);
}
.titles { display: flex; gap: 0 .8em; align-items: baseline; min-width: 0; white-space: nowrap; }
.title { font: 600 1.13em/1.3 var(--text-face); overflow: hidden; text-overflow: ellipsis; }
.protocol { color: var(--muted); font-size: .87em; }
.head-end { display: flex; gap: .7em; align-items: center; white-space: nowrap; }
.lab[data-controls="full"] .head { grid-template-columns: fit-content(36%) minmax(0, 1fr) max-content; }
.outcome { display: inline-flex; gap: .45em; align-items: center; padding: .05em 0; border: 0; text-align: left; }
.outcome.holds { color: var(--ok); }
.outcome.broken {
  color: var(--failed); font-weight: 600; text-decoration-line: underline; text-decoration-thickness: 1px;
  text-underline-offset: .2em;
}
.outcome.open { color: var(--muted); }
.help-button, .find-button {
  flex: none; overflow: visible; border-radius: 50%; width: 1.75em; height: 1.75em; padding: 0; line-height: 1;
}
.lab-link {
  display: inline-flex; gap: .4em; align-items: center; justify-content: center; min-width: 1.75em; height: 1.75em;
  color: var(--accent); text-underline-offset: .15em;
}
@container lab (width < 52em) {
  .lab-link span { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%); }
  .lab-link { position: relative; border: 1px solid var(--line-strong); border-radius: 50%; }
}
@media print { .head .lab-link { display: none; } }

.about { display: grid; gap: .15em; align-content: start; margin: .7em 0 0; }
.about .description { font-family: var(--text-face); text-wrap: pretty; }
.about .claim { color: var(--muted); font-size: .93em; }
.about .unfold:not([hidden]) { display: inline; }
.about .outcome { display: inline; margin-right: .6em; text-decoration: none; }
.about .outcome .icon { margin-right: .35em; }
.about .measured-word { color: var(--muted); font-weight: 400; }
.about .outcome + .outcome .measured-word { display: none; }

.network-chip { margin-top: .3em; color: var(--muted); font-size: .93em; }
.network-chip select { margin-left: .3em; border-radius: 1em; color: var(--fg); }
.ladder { display: flex; flex-wrap: wrap; gap: .35em .5em; align-items: center; margin-top: .35em; }
.ladder-cards { display: inline-flex; flex-wrap: wrap; gap: .2em; }
.card { display: inline-flex; gap: .3em; align-items: center; }
.card[aria-pressed="true"] { background: var(--fg); color: var(--bg); }
.card.standing-broken .icon { color: var(--failed); } .card.standing-holds .icon { color: var(--ok); }
.card[aria-pressed="true"] .icon { color: inherit; }
.ladder-next { text-align: left; font-size: .93em; }

/* One line above the player, whatever has to be said; the newest takes the place of the last. */
.notices { margin-bottom: .3em; }
.notice {
  display: flex; gap: 1em; align-items: baseline; padding: .2em .7em; border-left: 3px solid var(--accent);
  background: var(--soft);
}
.notice > :last-child { margin-left: auto; }
.notice.error { border-left-color: var(--failed); background: var(--failed-bg); }
.notice .quiet { border: 0; }

/* What happened */
/* What a grid stretches is laid out twice. */
.story, .panels { order: 1; align-self: start; }
.bar { order: 2; }
/* A word of a message may be as long as its sender likes. A table scrolls instead. */
.head, .about, .notices, .story, .panels, .compare, .menu { overflow-wrap: anywhere; }
.panels table, .compare table, .menu table { overflow-wrap: normal; }
.story { display: flex; flex-direction: column; gap: .55em; min-height: 12em; margin: .7em 0; }
.story h3 { display: flex; flex-wrap: wrap; gap: 0 .45em; align-items: center; }
.story-head { display: flex; align-items: center; justify-content: space-between; }
.unfold { display: none; }
.story .when { font-weight: 400; }
.story .sentence { font: 1.2em/1.35 var(--text-face); text-wrap: pretty; min-height: 2.7em; }
.mark-sign { display: inline-flex; min-width: 1em; }
.story .mark-sign:empty { display: none; }
.mark-failure, .mark-fault { color: var(--failed); }
.mark-leader { color: var(--leader); }
.mark-membership, .mark-commit, .mark-news, .mark-action { color: var(--accent); }
.mark-repair, .mark-recovered { color: var(--ok); }
.failures li { color: var(--failed); font-weight: 600; }
.failures .icon { margin-right: .4em; }
.reasons { display: grid; gap: .3em; color: var(--muted); padding-left: .9em; border-left: 1px solid var(--line); }
.struck span { text-wrap: pretty; }
.branched {
  padding: .45em .7em; background: var(--changed-bg); border-left: 3px solid var(--changed); font-size: .93em;
}
.suggestions { display: flex; flex-wrap: wrap; gap: .4em; }
.try { border-color: var(--line-strong); }
.try:first-child { border-color: var(--accent); color: var(--accent); }

/* Tabs and tables */
.main { margin: 0 0 .6em; min-width: 0; }
.tabs { display: flex; gap: 0 1.2em; min-width: 0; white-space: nowrap; }
.tab {
  flex: none; border: 0; border-radius: 0; padding: .45em 0 .35em; color: var(--muted);
  border-bottom: 2px solid transparent;
}
.tab.is-out { display: none; }
.is-tight .tab[aria-pressed="true"] { flex: initial; overflow: hidden; text-overflow: ellipsis; }
.more-tabs { display: inline-flex; gap: .35em; align-items: center; }
.more-tabs .icon { width: .7em; height: .7em; }
.tab:hover { background: none !important; color: var(--fg); }
.tab[aria-pressed="true"] { color: var(--fg); border-bottom-color: var(--fg); font-weight: 600; }
.pane-frame { position: relative; isolation: isolate; min-width: 0; }
.pane-frame:has(> .pane[hidden]) { display: none; }
.lab[data-split] .main {
  display: grid; grid-template-columns: minmax(0, 1fr) clamp(17.5em, 20cqw, 30em); gap: 0 1.4em; align-items: start;
}
/* Where the window is high, what happened stands below, as on a phone. */
.lab[data-split] .pane-frame:has(> .pane-over-time) { grid-area: 2 / 1 / auto / -1; margin-top: 1em; }
.lab[data-split] .pane-frame:has(> .pane-picture) { grid-area: 1 / 2; }
.lab[data-split] :is(.moment-parts, .over-time :is(.node-changes, caption)) { display: none; }
.lab[data-split] .over-time :is(th, td) { padding-block: .25em; }
.lab[data-split] .pane.pane-over-time { max-height: max(12em, calc(100dvh - 38em)); }
/* The drawing is as wide as its room. */
.lab[data-split] .pane-frame:has(> .pane-picture) { container-type: inline-size; }
.lab[data-split] .cluster { font-size: calc(100cqi / 21.3); margin-top: .5em; }
.lab[data-controls="full"] .state .status { display: flex; margin: 0; }
.lab[data-split] :is(.cluster-caption, .cluster-signs) { display: none; }
.pane-frame::before, .pane-frame::after {
  content: ""; position: absolute; top: 0; bottom: 0; width: 1em; pointer-events: none; opacity: 0; z-index: 4;
  transition: opacity .12s;
}
.pane-frame::before { left: 0; background: linear-gradient(to right, var(--edge), transparent); }
.pane-frame::after { right: 0; background: linear-gradient(to left, var(--edge), transparent); }
.pane-frame[data-more~="left"]::before, .pane-frame[data-more~="right"]::after { opacity: 1; }
.pane {
  position: relative; overflow: auto; max-height: min(70vh, 44em); overscroll-behavior-x: contain;
  outline-offset: -2px;
}
table { border-collapse: separate; border-spacing: 0; width: 100%; }
caption { text-align: left; color: var(--muted); font-size: .87em; padding: .35em 0 .5em; }
/* Where one stands is said below the table: above it each line takes a row out of sight. */
.state caption { caption-side: bottom; padding: .5em 0 0; }
th, td {
  text-align: left; vertical-align: top; font-weight: 400; padding: .42em .8em .42em .2em;
  border-bottom: 1px solid var(--line);
}
thead th {
  color: var(--muted); font-size: .82em; font-weight: 600; border-bottom: 1px solid var(--line-strong);
  position: sticky; top: 0; background: var(--bg); z-index: 2; white-space: nowrap; vertical-align: bottom;
}
tbody th { position: sticky; left: 0; background: var(--bg); z-index: 1; white-space: nowrap; }
/* Each cell that sticks is a layer, which costs in every picture: none does where nothing scrolls sideways. */
.pane-frame:not([data-more*="left"], [data-more*="right"]) tbody th { position: static; }
thead th:first-child { left: 0; z-index: 3; }
/* A button that is scrolled to stops beside the heads, not under them. */
tr > :not(:first-child) button { scroll-margin-left: var(--sticky-left); }
tbody button { scroll-margin-top: var(--sticky-top); }
td { min-width: 2.5em; }
.state { font-size: .97em; width: max-content; min-width: min(100%, 34em); }
.state caption span { position: sticky; left: 0; }
.state td { max-width: 7.5em; overflow-wrap: anywhere; }
.state td.many { max-width: 9em; }
.state td.many.durable { max-width: 10.5em; }
.state td.timers-cell { max-width: none; white-space: nowrap; }
.fold { font-size: .87em; }
.is-crowded .timer-bar, .is-crowded td .hold { display: none; }
.is-crowded th, .is-crowded td { padding-right: .6em; }
.is-crowded thead .durable-sign { display: block; width: max-content; margin: .15em 0 0; line-height: 1.2; }
.lab[data-split] .is-crowded .state { font-size: clamp(.87em, 1cqw, .97em); }
.is-crowded .timer { gap: .3em; }
/* A table that is too wide beside the picture grows downwards instead. */
.lab[data-split] .is-squeezed .state { max-width: 100%; }
.lab[data-split] .is-squeezed td { overflow-wrap: normal; }
.lab[data-split] .is-squeezed :is(th, td) { padding-right: .4em; }
.lab[data-split] .is-squeezed :is(td > del, .timer, .timer-left) { display: block; text-align: left; }
.lab[data-split] .is-squeezed .timer-title { white-space: nowrap; }
.lab[data-split] .is-squeezed .node-name .icon { display: none; }
.is-crowded .timer-title { max-width: 6.2em; white-space: normal; line-height: 1.15; }
.is-crowded .timer-left { min-width: 3em; }
.is-crowded .others { display: block; margin: .15em 0 0 auto; }
.durable-sign, .change .durable::after {
  margin-left: .5em; font-weight: 400; font-size: .9em; border: 1px solid var(--line-strong); border-radius: 2px;
  padding: 0 .25em;
}
.node-name {
  font-weight: 600; border: 0; padding: 0 .2em; margin-left: -.2em; display: inline-flex; gap: .5em;
  align-items: center;
}
.node-name .icon { color: var(--line-strong); }
.node-name:hover .icon, .node-name:focus-visible .icon { color: inherit; }
tr.acted th:first-child, th.acted { box-shadow: inset 2px 0 0 var(--fg); }
tr.acted th:first-child .node-name, th.acted .node-name { margin-left: .35em; }
.status {
  display: inline-flex; gap: .35em; align-items: center; margin-left: .5em; font-size: .85em; font-weight: 400;
  color: var(--muted);
}
.status.crashed { color: var(--failed); }
.status.new { color: var(--changed); }
tr.crashed, tr.left { color: var(--muted); }
td.changed, th.changed { background: var(--changed-bg); }
td.changed { box-shadow: inset 0 -2px 0 var(--changed); }
td.failed { background: var(--failed-bg); box-shadow: inset 0 0 0 2px var(--failed); }
td.changed .value { color: var(--changed); font-weight: 600; }
td.failed .value { color: var(--failed); font-weight: 600; }
.failed-sign { color: var(--failed); margin-right: .35em; }
td.gone { background: repeating-linear-gradient(135deg, transparent 0 5px, var(--line) 5px 6px); opacity: .7; }
del { color: var(--muted); text-decoration-thickness: 1px; }
del.minus { text-decoration: none; }
.list { display: inline-flex; flex-wrap: wrap; gap: 0 .3em; }
ins { color: var(--changed); font-weight: 600; text-decoration: none; }
.to { color: var(--muted); }
.value .icon { margin-right: .35em; }
.tone-leader { color: var(--leader); font-weight: 600; }
.tone-candidate { color: var(--candidate); }
.tone-joining { color: var(--joining); }
.tone-good { color: var(--ok); }
.tone-bad { color: var(--failed); }
.timers { display: inline-grid; align-content: start; vertical-align: top; }
.state .timers { min-height: calc(var(--timer-lines, 1) * 1.45em); }
.lab[data-skimmed] :is(.state .timers, .others, .reasons) { visibility: hidden; }
.timer { display: flex; gap: .4em; align-items: center; }
.others { vertical-align: top; margin-left: .3em; }
.timer-title { color: var(--muted); font-size: .87em; }
.timer-bar { width: 2.4em; height: 3px; background: var(--line); overflow: hidden; }
.timer-bar i { display: block; height: 100%; background: var(--line-strong); transform-origin: left; }
.timer-left { min-width: 3.3em; text-align: right; margin-left: auto; }
.more-columns { padding: .6em 0 .2em; }
.lab[data-controls="none"] .more-columns { display: none; }
.column-menu { width: min(30rem, calc(100% - 16px)); }
.column-choices { display: grid; gap: .4em; }
.column-choices label { display: grid; grid-template-columns: 1.7em 1fr; align-items: start; }
.column-choices input { margin: .25em 0 0; justify-self: start; }
.column-menu .buttons { margin: .7em 0; }
.column-help { display: block; }
.own-columns { border-block: 1px solid var(--line); padding: .2em 0 .8em; }
.own-columns h4 { margin: .5em 0 .2em; font-size: 1em; }
.own-columns li { display: flex; justify-content: space-between; align-items: center; gap: .6em; }
.own-columns p { margin: .3em 0; }
.own-columns .bad { color: var(--failed); }
.own-column { display: flex; gap: .5em; }
.own-column input { flex: 1; min-width: 0; }
.legend {
  display: grid; grid-template-columns: max-content 1fr; gap: .25em 1em; padding-bottom: .7em;
  border-bottom: 1px solid var(--line); font-size: .87em;
}
.legend dd { color: var(--muted); }
.legend .durable-sign { margin: 0; }
.legend-acted { box-shadow: inset 2px 0 0 var(--fg); padding-left: .4em; font-weight: 600; }
.legend-gone {
  display: inline-block; width: 2.2em; height: .9em;
  background: repeating-linear-gradient(135deg, transparent 0 5px, var(--line-strong) 5px 6px);
}

.over-time { max-width: 80em; }
.over-time td { white-space: nowrap; }
.over-time th:first-child { width: 1%; padding-right: 1.4em; }
.over-time .sign, .over-time .sign-head { width: 1.9em; min-width: 0; padding-inline: .1em; text-align: center; }
.over-time .sign-head .turned-name { writing-mode: vertical-rl; transform: rotate(180deg); max-height: 6em; }
.over-time.dense :is(.sign, .sign-head) { width: 1.2em; padding-inline: 0; font-size: .8em; line-height: 1.2; }
.over-time .sign { color: var(--muted); }
.over-time .sign.tone-leader { color: var(--leader); background: color-mix(in srgb, var(--leader) 14%, transparent); }
.over-time .sign.tone-candidate { color: var(--candidate); }
.over-time .sign:is(.tone-crashed, .tone-left) { color: var(--failed); }
.over-time .go {
  border: 0; padding: 0 .2em; display: inline-flex; gap: .4em; align-items: center; color: var(--accent);
}
.over-time .go .mark-sign { width: 1em; }
.over-time tr.is-failure .go, .over-time tr.is-failure .sentence { color: var(--failed); }
.over-time tr.is-failure th { box-shadow: inset 3px 0 0 var(--failed); }
.over-time tr.is-failure td:last-child { box-shadow: inset -3px 0 0 var(--failed); }
.over-time tr.is-shown > * { background: var(--changed-bg); }
.over-time .sentence { white-space: normal; min-width: 13em; font-family: var(--text-face); cursor: pointer; }
.over-time .sentence .icon { margin-right: .4em; }
.over-time td { line-height: 1.35; }
.change { display: block; font-size: .93em; }
.change.failed { color: var(--failed); }
.change .column { color: var(--muted); font-size: .87em; }
.change .durable::after { content: "disk"; margin: 0 .35em 0 0; }
.change .durable { white-space: nowrap; }
/* It stays in sight, and the table's head below it. */
.lab:not([data-split]) .pane-over-time { --above: max(24px, var(--size) * 1.8); }
.moment-parts {
  position: sticky; inset: 0 auto auto 0; z-index: 3; height: var(--above); display: flex; gap: .8em;
  align-items: center; font-size: .87em; background: var(--bg);
}
.moment-parts .checkbox { min-height: 24px; }
.over-time thead th { top: var(--above, 0); }
.over-time.is-brief .node-changes { display: none; }
.over-time :is(.minor, .stretch) > * { padding-block: .15em; color: var(--muted); }
.over-time .minor > * { vertical-align: baseline; }
.stretch button { padding: 0; border: 0; min-height: 24px; font-size: .87em; text-align: left; white-space: normal; }
.stretch .icon { width: .6em; margin-left: .5em; }
.stretch [aria-expanded="true"] .icon { transform: rotate(90deg); }
.node-changes { font-family: var(--table-face); margin-top: .3em; }
.node-changes .change, .over-time .node-changes .status { display: inline; margin-right: .6em; }
.over-time .status { margin-left: 0; display: block; }
.pager { display: block; width: 100%; margin: .3em 0; font-size: .87em; }

.choice { display: inline-flex; flex-wrap: wrap; }
.segment {
  border: 1px solid var(--line-strong); border-radius: 0; margin-left: -1px; padding: .12em .6em; font-size: .87em;
}
.segment:first-child { border-radius: var(--radius) 0 0 var(--radius); margin-left: 0; }
.segment:last-child { border-radius: 0 var(--radius) var(--radius) 0; }
.segment[aria-pressed="true"] { background: var(--fg); color: var(--bg); }
.pane-relations .choice { margin: .6em 0 .3em; }
.pairs { width: auto; }
.pairs td, .pairs thead th { text-align: center; padding: .3em .45em; min-width: 2.3em; }
.pairs tbody th { padding-right: 1em; font-weight: 600; }
.pairs td { border-right: 1px solid var(--line); }
.pairs td.self { background: repeating-linear-gradient(135deg, transparent 0 4px, var(--line) 4px 5px); }
.pairs td.changed { box-shadow: inset 0 0 0 2px var(--changed); }
.pairs th.crashed, .pairs th.left { color: var(--muted); text-decoration: line-through; }
.pairs.dense td, .pairs.dense th { padding: 0 .1em; min-width: 0; font-size: 10px; line-height: 1.2; }
.pairs.dense td { height: 11px; width: 11px; min-width: 11px; }
.pairs.dense thead .turned-name { writing-mode: vertical-rl; }
.pairs.dense td.holds { background: var(--line-strong); }
.pairs.dense td.holds.changed { background: var(--changed); }
.strip { display: flex; gap: 1em; margin-top: 1em; overflow-x: auto; }
.small-grid { display: grid; gap: .2em; justify-items: center; font-size: .8em; color: var(--muted); border: 0; }
.small-grid svg { width: 64px; height: 64px; }
.small-grid .holds { fill: var(--line-strong); }
.small-grid .free { fill: var(--soft); }
.small-grid .self { fill: none; }
.small-grid .changed { stroke: var(--changed); stroke-width: .8; }
.small-grid .holds.changed { fill: var(--changed); }

.logs .number { color: var(--muted); }
.logs .sentence { min-width: min(24em, 60cqw); font-family: var(--text-face); }
.logs .why { color: var(--muted); }
.logs tr.is-shown > * { background: var(--changed-bg); }
.logs tr.is-ahead > * { color: var(--muted); }
.logs .go {
  border: 0; padding: 0 .2em; display: inline-flex; gap: .4em; align-items: center; color: var(--accent);
  white-space: nowrap;
}
.logs .go .mark-sign { width: 1em; }
.log-filter { padding: .4em 0 0; color: var(--muted); font-size: .87em; }
.log-filter select { color: var(--fg); }
.sheet-bar { display: flex; flex-wrap: wrap; gap: .4em 1.2em; align-items: center; padding: .6em 0 .3em; }
.sheet-bar select { color: var(--fg); }
.sheet { font-size: .97em; width: max-content; min-width: min(100%, 34em); }
.sheet caption span { position: sticky; left: 0; display: inline-block; max-width: 97cqw; }
.sheet td { max-width: 24em; overflow-wrap: anywhere; }
.sheet tbody th[scope="row"] { position: static; }
.sheet .sheet-node { border-bottom-color: var(--line-strong); }
.sheet tbody tr:last-child > * { border-bottom-color: var(--line-strong); }
/* The name of a node with many rows stays in sight while they pass. */
.sheet-name { position: sticky; top: 2.3em; }
.sheet .status { margin-left: .4em; }
.sheet th.changed .value { color: var(--changed); font-weight: 600; }
.sheet .is-new > :not(.sheet-node) { background: var(--changed-bg); }
.sheet .is-gone { color: var(--muted); }
.sheet .is-gone > .sheet-node { color: var(--fg); }
.sheet-legend { margin: .4em 0; font-size: .93em; }
.sheet-legend .legend { border: 0; padding-top: .2em; }
.messages td { white-space: nowrap; }
.messages tbody th {
  white-space: normal; overflow-wrap: anywhere; min-width: min(14em, 50cqw); max-width: min(36em, 56cqw);
}
.messages .kind { font-weight: 600; }
.messages .words { color: var(--muted); }
.messages .fate .icon { margin-right: .4em; }
.messages tr.fate-lost .fate { color: var(--failed); }
.messages tr.fate-delivered { color: var(--muted); }
.messages tr.fate-delivered .kind { font-weight: 400; }
.messages .actions { padding: .25em 0; }
.messages .actions .tiny { margin-right: .25em; }

.cluster-caption { padding: .35em 0 .5em; }
.cluster-cuts, .cluster-signs { padding: .35em 0 0; max-width: 60em; }
.cluster { position: relative; margin: 0 auto; contain: size layout; }
/* It moves without being painted again. */
.darts li { will-change: translate; }
.cut-lines { position: absolute; inset: 0; width: 100%; height: 100%; }
.cut { fill: none; stroke: var(--line-strong); stroke-width: .06; }
.cut.is-stopping { stroke: var(--failed); stroke-width: .14; }
.cut-line { stroke-dasharray: .5 .35; }
.cut-sign { stroke-width: .12; }
.cluster li { position: absolute; top: 0; left: 0; transform: translate(-50%, -50%); }
.cluster-node {
  display: grid; justify-items: center; width: 6em; padding: .1em 0; border: 0; line-height: 1.25;
  background: var(--bg); border-radius: var(--radius); text-align: center;
}
.node-ring {
  position: relative; display: grid; place-items: center; width: 2.5em; height: 2.5em; border-radius: 50%;
  border: 2px solid currentColor; background: var(--soft); font-weight: 600; color: var(--muted);
}
.node-ring > .icon { width: 1.25em; height: 1.25em; }
.node-called {
  max-width: 100%; overflow: hidden; text-overflow: ellipsis; white-space: nowrap; font-weight: 600; color: var(--fg);
}
.node-role {
  max-width: 8.4em; overflow: hidden; text-overflow: ellipsis; white-space: nowrap; font-size: .87em; font-weight: 400;
  color: var(--muted);
}
.cluster-node:is(.tone-leader, .tone-candidate, .tone-joining) :is(.node-ring, .node-role) { color: inherit; }
.cluster-node.acted .node-ring { box-shadow: inset 0 0 0 2px var(--bg), inset 0 0 0 4px var(--fg); }
.cluster-node:is(.crashed, .left) .node-ring { border-style: dashed; background: none; }
.cluster-node.crashed :is(.node-ring, .node-role) { color: var(--failed); }
.cluster-node.paused .node-ring { border-style: dotted; }
.node-alert {
  position: absolute; right: -.7em; top: -.5em; color: var(--failed); background: var(--bg); border-radius: 50%;
}
.dart {
  position: relative; display: grid; place-items: center; width: 1.7em; height: 1.7em; padding: 0; border-radius: 50%;
  color: var(--accent);
}
.dart .icon { width: 1.15em; height: 1.15em; grid-area: 1 / 1; }
.dart.waiting { border: 1px dashed currentColor; }
.dart.lost { color: var(--failed); }
.is-chosen > .dart { border-color: currentColor; }
.dart .icon-cross { width: .8em; height: .8em; transform: translateY(-.75em); }
.dart-kind {
  position: absolute; top: 1.5em; font-size: .75em; line-height: 1.1; white-space: nowrap; color: var(--muted);
  background: var(--bg); pointer-events: none;
}
.echo { position: absolute; top: -.55em; left: -.55em; display: grid; color: var(--accent); pointer-events: none; }
.echo .icon { width: 1.1em; height: 1.1em; }
.cluster-flights { text-align: center; min-height: 1.45em; overflow-wrap: anywhere; }
.lab[data-split] .cluster-flights { height: 2.9em; overflow: hidden; }
.cluster-said {
  position: sticky; inset: auto auto 0 0; text-align: center; font-size: .87em; overflow-wrap: anywhere;
  background: var(--bg);
}
.cluster-said .link { min-height: 24px; }
/* The room of a bar's words is reckoned for about this width. */
.client-lanes { position: relative; min-width: 60em; margin: .4em 0 1em; }
.client-lane { display: grid; grid-template-columns: 7em minmax(0, 1fr); border-top: 1px solid var(--line); }
.client-node { padding: .4em .4em .4em 0; font-weight: 600; overflow: hidden; text-overflow: ellipsis; }
.client-room { position: relative; min-height: 2.1em; }
.client-room::after {
  content: ""; position: absolute; inset-block: 0; left: var(--now); border-left: 1px solid var(--fg);
  pointer-events: none;
}
.call {
  position: absolute; height: 1.85em; margin-top: .12em; padding: 0 .4em; display: flex; gap: .4em; align-items: center;
  white-space: nowrap; font-size: .87em; background: var(--changed-bg); border-color: var(--accent);
}
.call.behind .call-words { position: absolute; left: 100%; padding-left: .4em; }
.call.before .call-words { position: absolute; right: 100%; padding-right: .4em; }
.call:not(.inside) .call-words { color: var(--fg); background: var(--bg); background-clip: content-box; }
.call.open { border-right-style: dashed; background: none; }
.call:is(.refused, .unheard) { background: none; border-color: var(--line-strong); color: var(--muted); }
.call.misfit { background: var(--failed-bg); border: 2px solid var(--failed); color: var(--failed); font-weight: 600; }
.client-fault { position: absolute; top: .4em; transform: translateX(-50%); }
.fault-line { position: absolute; inset-block: 0; border-left: 1px dashed var(--failed); }
.client-axis { display: flex; justify-content: space-between; grid-column: 2; }
.client-fault-list { grid-column: 2; margin-top: .5em; }
.client-fault-list .icon { color: var(--failed); margin-right: .4em; }
.space-time-words { padding: .35em 0 .5em; max-width: 60em; }
.space-time {
  display: grid; grid-template-columns: minmax(0, 1fr) max-content; grid-template-rows: auto auto;
  min-width: max-content; max-width: 100%;
}
.lane-heads {
  grid-column: 1 / -1; display: flex; justify-content: end; position: sticky; top: 0; background: var(--bg);
  z-index: 2; text-align: center; font-weight: 600; border-bottom: 1px solid var(--line-strong); padding-bottom: .2em;
}
.lane-heads span {
  width: var(--lane); overflow: hidden; text-overflow: ellipsis; white-space: nowrap; padding: 0 .2em;
}
.space-time-frames { grid-column: 1; min-width: 0; }
.space-time-frames li { height: 28px; }
.space-time-frames li.is-shown { background: var(--changed-bg); }
.space-time-go {
  border: 0; width: 100%; max-width: 34em; height: 28px; padding: 0 .4em 0 .2em; display: grid;
  grid-template-columns: 3.2em 5.2em minmax(8em, 1fr); gap: .5em; align-items: baseline; text-align: left;
  color: var(--fg);
}
.space-time-go .number, .space-time-time { color: var(--muted); font-size: .87em; }
.space-time-sentence { overflow: hidden; text-overflow: ellipsis; white-space: nowrap; font-family: var(--text-face); }
.space-time-go[class*="mark-"]:not(.mark-none) .space-time-sentence { font-weight: 600; }
.space-time-room { grid-column: 2; }
.space-time-room svg { display: block; overflow: hidden; }
.lane-line { stroke: var(--line-strong); stroke-width: 1.5; }
.lane-line.paused { stroke-dasharray: 2 4; }
.event { fill: var(--fg); }
.event[class*="mark-"]:not(.mark-none) { fill: currentColor; }
.turn { fill: none; stroke: var(--failed); stroke-width: 2.5; }
.turn.start { stroke: var(--ok); }
.turn.pause { stroke: var(--muted); }
.space-time-said { position: sticky; left: 0; min-height: 1.45em; font-size: .93em; }
.arrow { cursor: pointer; outline: none; }
.arrow:focus-visible .way, .arrow:focus-visible .tip { stroke-width: 3.4; }
.arrow path { fill: none; stroke: var(--accent); stroke-width: 1.3; }
.arrow .hit { stroke: transparent; stroke-width: 10; }
.arrow:hover .way, .arrow:hover .tip { stroke-width: 2.6; }
.arrow.lost path:not(.hit) { stroke: var(--failed); }
.arrow.lost .tip { stroke-width: 2; }
.arrow.under-way .way { stroke-dasharray: 5 4; }

/* Panels */
/* What is a layer of its own is not painted again for a change beside it. */
.head, .panels, .about, .marks, .walks, .cluster-nodes, .state tbody tr { isolation: isolate; }
.panels { position: relative; display: grid; align-content: start; }
.panel { border-top: 1px solid var(--line); min-width: 0; }
.panel:last-of-type { border-bottom: 1px solid var(--line); }
summary {
  display: flex; gap: .5em; align-items: center; padding: .45em 0; cursor: pointer; list-style: none;
  border-radius: var(--radius);
}
summary::-webkit-details-marker { display: none; }
summary .icon { transition: transform .12s; color: var(--muted); width: .6em; }
details[open] > summary .icon { transform: rotate(90deg); }
.panel-note { margin-left: auto; color: var(--muted); font-size: .87em; }
.panel-note.bad { color: var(--failed); font-weight: 600; }
.panel-body { padding: 0 0 .9em 1.1em; }
.checks { display: grid; gap: .3em; }
.checks + .help:not([hidden]) { margin-top: .4em; }
.checks + .checks:not(:empty) { margin-top: .7em; padding-top: .7em; border-top: 1px dotted var(--line-strong); }
.checks li { display: grid; grid-template-columns: 1.3em 1fr; }
.checks .standing { color: var(--muted); }
.checks .broken .sign, .checks .broken .standing { color: var(--failed); font-weight: 600; }
.checks .holds .sign { color: var(--ok); }
.choices { display: grid; margin-top: .3em; }
.choose { display: flex; justify-content: space-between; gap: 1em; width: 100%; text-align: left; padding: .2em .4em; }
.choose.next { box-shadow: inset 2px 0 0 var(--accent); }
.choose .due { color: var(--muted); white-space: nowrap; font-size: .87em; }
.rules-filter { margin: .6em 0 .2em; }
.rules-filter input { width: 100%; }
.unusual { margin-top: .3em; }
.unusual summary { padding: .2em 0; color: var(--accent); list-style: revert; display: list-item; }
.unusual ul { display: grid; gap: .25em; padding-left: .9em; border-left: 2px solid var(--accent); font-size: .93em; }
.rule-groups h4 { margin: 1em 0 .4em; }
.rules { display: grid; gap: .4em; }
.rules label { display: grid; grid-template-columns: 1.7em 1fr; align-items: start; }
.rules input { margin: .25em 0 0; justify-self: start; }
.rules .source { color: var(--muted); font-size: .87em; }
.rules .off .rule-title { text-decoration: line-through; text-decoration-thickness: 1px; }
.rules .harm { padding-left: 1.5em; font-size: .87em; }
.rules .toured { display: grid; justify-items: start; padding-left: 1.4em; font-size: .87em; }
.toured .link { min-height: 24px; white-space: normal; text-align: left; }
.rules .breaks { padding-left: 1.5em; color: var(--failed); font-size: .87em; }
.rules [data-fixes] { box-shadow: -.6em 0 0 var(--bg), -.75em 0 0 var(--failed); }
.networks { margin: 0 0 .7em; }
.networks [aria-pressed="true"] { border-color: var(--fg); color: var(--fg); font-weight: 600; }
.params { display: grid; gap: .4em; }
.param { display: grid; grid-template-columns: 1fr 7em 1.6em; gap: .6em; align-items: center; }
.param .unit { color: var(--muted); font-size: .87em; }
.request { display: flex; flex-wrap: wrap; gap: .4em; align-items: center; margin-bottom: .6em; }
.request input[type="number"] { width: 4.5em; }
.request-title { min-width: 5em; font-weight: 600; }
.between { color: var(--muted); }
.scroller { overflow-x: auto; }
.links { margin-top: .5em; }
.links thead .turned-name { writing-mode: vertical-rl; transform: rotate(180deg); }
.links td { padding: .2em 0; } .links tbody th { padding-right: .4em; }
.links .way {
  display: block; margin: 0 auto; padding: 0 .2em; border-color: transparent; white-space: normal; line-height: 1.2;
}
.links .way.own { color: var(--failed); font-weight: 600; }
.link-form fieldset { display: flex; flex-wrap: wrap; gap: .4em .9em; align-items: center; margin-top: .6em; }
.link-form legend { font-weight: 600; }
.parter legend { color: var(--muted); font-size: .87em; padding: 0; }
.sides { display: flex; flex-wrap: wrap; gap: .3em; padding: .4em 0; }
.side { border-color: var(--line-strong); border-radius: 1em; padding: .1em .7em; }
.side[aria-pressed="true"] { background: var(--fg); color: var(--bg); }
.panel-links p { margin: .3em 0; }

/* Player and timeline: one row, and below it a lane for each branch, whose line stands under the slider's */
.bar {
  position: sticky; bottom: 0; z-index: 4; background: var(--bg); border-top: 1px solid var(--line-strong);
  padding: .3em 0; display: grid; grid-template-columns: repeat(3, max-content) minmax(0, 1fr) repeat(2, max-content);
  align-items: center;
}
/* What goes across makes no column wider. */
.bar > :is(.notices, .guide-room, .story) { grid-column: 1 / -1; contain: inline-size; }
.bar > .notices { grid-row: 1; } .bar > .guide-room { grid-row: 2; } .bar > .story { grid-row: 3; }
:is(.walks, .speed, .unit, .rail, .place) { grid-row: 4; } .bar > .tabs { grid-row: 4; }
.player, .timeline { display: contents; }
.walks { display: inline-flex; align-items: center; gap: .1em; grid-column: 1; margin-right: .9em; }
.walk { padding: .3em .5em; display: inline-flex; min-width: 2em; justify-content: center; }
.walk[aria-disabled="true"] { color: var(--line-strong); }
.play {
  border-color: var(--fg); display: inline-flex; gap: .45em; align-items: center; justify-content: center;
  min-width: 6em; padding: .25em .8em; margin: 0 .25em; font-weight: 600; white-space: nowrap;
}
.play.invited { background: var(--fg); color: var(--bg); }
.speed { grid-column: 2; margin-right: .7em; display: inline-flex; gap: .25em; }
.pauses { display: inline-flex; align-items: center; padding: 0 .25em; }
.pauses .icon { width: .7em; height: .7em; }
.pauses.is-set { background: var(--fg); color: var(--bg); }
.pauses.is-set:hover:not(:disabled) { background: var(--muted); }
.unit { grid-column: 3; margin-right: 1em; flex-wrap: nowrap; }
.rail { grid-column: 4; }
.place {
  grid-column: 5; display: inline-flex; gap: .8em; align-items: baseline; justify-content: end; margin-left: 1em;
  color: var(--muted); white-space: nowrap; text-align: right;
}
.place .clock { color: var(--fg); font-weight: 600; }
.live {
  color: var(--bg); background: var(--ok); font-size: .78em; font-weight: 600; padding: 0 .5em; border-radius: 1em;
}
.pace {
  position: absolute; right: 0; top: 0; translate: 0 -50%; padding: 0 .6em; font-size: .8em; white-space: nowrap;
  background: var(--bg); border: 1px solid var(--line-strong); border-radius: 1em; pointer-events: none;
}
.pace:empty { display: none; }
.bar > .tabs { grid-column: 6; margin-left: 1.2em; }
.rail { position: relative; height: 46px; contain: size layout; }
.marks { position: absolute; inset: 0; }
.marks svg { display: block; pointer-events: none; }
.rail input {
  position: absolute; inset: 13px 0 auto; width: 100%; height: 20px; margin: 0; background: none; appearance: none;
  cursor: pointer;
}
/* What is recorded and what is played, as two scaled bars: a gradient would style the slider anew each time. */
.track { position: absolute; inset: 21px 0 auto; height: 4px; background: var(--line); }
.track i { position: absolute; inset: 0; background: var(--line-strong); transform-origin: left; }
.track i + i { background: var(--fg); }
.rail input::-webkit-slider-runnable-track { height: 4px; }
.rail input::-webkit-slider-thumb {
  appearance: none; width: 16px; height: 16px; margin-top: -6px; border-radius: 50%; background: var(--fg);
  border: 2px solid var(--bg);
}
.rail input::-moz-range-track { height: 4px; background: none; }
.rail input::-moz-range-thumb {
  width: 12px; height: 12px; border-radius: 50%; background: var(--fg); border: 2px solid var(--bg);
}
.lanes {
  grid-column: 1 / -1; grid-row: 6; display: grid; grid-template-columns: subgrid; max-height: 5.4em; overflow: auto;
}
.lane {
  grid-column: 1 / -1; display: grid; grid-template-columns: subgrid; align-items: center; font-size: .87em;
  line-height: 1.5;
}
/* A long name makes no column wider. */
.lane-name { grid-column: 1 / 4; contain: inline-size; width: 100%; }
.lane-track { grid-column: 4; }
.lane-actions { grid-column: 5; }
.lane-name {
  text-align: left; display: inline-flex; gap: .5em; align-items: center; overflow: hidden; white-space: nowrap;
  border: 0; min-width: 0;
}
.lane-name span { overflow: hidden; text-overflow: ellipsis; }
.lane.is-shown .lane-name { font-weight: 600; }
.lane-track { position: relative; height: 10px; margin: 0 8px; }
.lane-track i { position: absolute; top: 4px; height: 2px; background: var(--line-strong); }
.lane-track i::before {
  content: ""; position: absolute; left: -1px; top: -4px; width: 2px; height: 10px; background: inherit;
}
.lane.is-shown .lane-track i { background: var(--fg); height: 3px; }
.lane-track i.standing-broken { background: var(--failed); }
.lane-actions { text-align: right; white-space: nowrap; }
.lane-actions input { width: 10em; position: absolute; right: 0; }
.lane { position: relative; }
.lane.is-shown { position: sticky; inset-block: 0; z-index: 1; background: var(--bg); }

/* Things that open */
.menu {
  position: fixed; inset: auto; margin: 0; width: min(22rem, calc(100% - 16px)); max-height: min(80vh, 36rem);
  overflow: auto; background: var(--bg); color: var(--fg); border: 1px solid var(--line-strong);
  border-radius: var(--radius); padding: .8em 1em; font: var(--size)/1.45 var(--table-face);
  font-variant-numeric: tabular-nums;
}
.find {
  inset: 6.2em 8px auto auto; display: none; gap: .45em; width: min(25rem, calc(100% - 16px)); padding: .7em .8em;
}
.find:popover-open { display: grid; }
.find-row { display: flex; flex-wrap: wrap; gap: .4em .9em; align-items: center; }
.find-row:first-child { flex-wrap: nowrap; gap: .3em; }
.find-row input[type="search"] { flex: 1; }
.find-words:empty { display: none; }
.find-examples .link { margin-right: .5em; }
.find-button .icon { vertical-align: -.12em; }
.hit-line { stroke: var(--accent); stroke-width: 2; }
.pause-menu { width: max-content; }
.pause-menu .link { min-height: 2em; }
.help-panel { inset: 0; margin: auto; width: min(34rem, calc(100% - 16px)); height: fit-content; }
.menu-head { display: flex; justify-content: space-between; align-items: center; margin-bottom: .4em; }
.menu-head h3 { font: 600 1.1em var(--text-face); color: var(--fg); letter-spacing: 0; }
.menu-head .quiet { border: 0; }
.offers { display: grid; }
.offer {
  display: grid; grid-template-columns: 8em 1fr; gap: .5em; text-align: left; padding: .35em .4em;
  align-items: baseline;
}
.menu .timers { display: grid; }
.menu .timer { padding: .12em 0; }
.menu .timer-title { flex: 1; }
.menu .timer-bar { display: none; }
.keys { display: grid; grid-template-columns: max-content 1fr; gap: .25em 1.2em; margin: .5em 0 1em; }
kbd { font: inherit; border: 1px solid var(--line-strong); border-radius: 3px; padding: 0 .35em; margin-right: .15em; }
.mark-list { display: flex; flex-wrap: wrap; gap: .3em 1.2em; margin-top: .4em; }
.mark-list .icon { margin-right: .4em; }
.compare { margin-top: .9em; border: 1px solid var(--line-strong); border-radius: var(--radius); padding: .8em 1em; }
.compare .buttons { align-items: center; gap: .3em; margin-top: .4em; }
.compare .scroller { position: relative; max-height: 26em; }
.differences { width: auto; min-width: 60%; font-size: .93em; }
.differences tbody th { font-weight: 600; }
.differences :is(td, tfoot th) { color: var(--muted); }
.differences tfoot td > span { display: inline-block; margin-right: 1.4em; }
.both { position: relative; display: inline-flex; gap: .1em .5em; color: var(--fg); font-weight: 400; }
.both > :last-child { padding-left: .5em; border-left: 1px dotted; color: var(--changed); font-weight: 600; }
.contrasts { margin-top: .6em; }
.contrasts li { display: grid; grid-template-columns: minmax(4.5em, auto) 1fr; align-items: baseline; padding: .2em; }
.contrasts li[aria-current] { background: var(--soft); box-shadow: inset 2px 0 0 var(--fg); }
.contrasts li > span { font-family: var(--text-face); }
.contrasts .both > * { flex: 1; font-weight: 400; }
@container lab (width < 700px) {
  .compare { padding-inline: .5em; }
  .differences .alike, .compare .buttons .quiet { display: none; }
  .differences { width: max-content; }
  .differences td { max-width: 12em; }
  :is(.differences tbody, .contrasts) .both { flex-direction: column; }
}
.lab:not([data-controls="full"]) .compare { overflow: auto; }
.buttons { display: flex; flex-wrap: wrap; gap: .5em; margin-top: .7em; }
.trouble { padding: .6em .9em; border-left: 3px solid var(--failed); background: var(--failed-bg); }

/* How much there is */
:host([large]) .head { min-height: 2em; }
:host([large]) .tab { padding: .2em 0 .15em; }
.lab:not([data-controls="full"]) .bar {
  padding: 0; grid-template-columns: max-content 0 0 minmax(6em, 1fr) max-content minmax(8em, 32%);
}
.lab:not([data-controls="full"]) .rail { height: 42px; }
.lab:not([data-controls="full"]) :is(.panels, .protocol, .about, .guide-room) { display: none; }
.lab[data-controls="none"] :is(.tabs, .help-button, .find-button, .player, .timeline) { display: none; }
/* What a guide offers is offered once. */
.lab[data-guided] :is(.about, .suggestions), .lab[data-guided][data-opening] .story { display: none; }
.lab:not([data-controls="full"]) { height: 100%; padding-inline: .75em; }
.lab:not([data-controls="full"]), .lab:not([data-controls="full"]) :is(.main, .pane-frame:has(> .pane:not([hidden]))) {
  display: flex; flex-direction: column;
}
.lab:not([data-controls="full"]) :is(.pane-frame, .pane) { min-height: 0; max-height: none; }
.lab:not([data-controls="full"]) .main { flex: 0 1 auto; min-height: 8em; }
.lab:not([data-controls="full"]) .story { flex: 0 3 auto; min-height: 4.5em; overflow: auto; }
.lab:not([data-controls="full"]) .bar { position: relative; margin-top: auto; }
.keys-hint { color: var(--muted); font-size: .87em; padding: .6em 0; }
.lab[data-keys="false"] .keys-hint { display: none; }
.story[tabindex="-1"]:focus, .bar:focus, .panel-body:focus, .main:focus, .notices:focus, .compare:focus {
  outline: none;
}

/* How much room there is */
.lab[data-controls="full"] .pane { max-height: max(15em, calc(100dvh - 10.5em)); }
@container lab (min-width: 640px) {
  .lab[data-controls="full"] {
    --story: clamp(14.5em, 22cqw, 20em); align-content: stretch; grid-template-columns: minmax(0, 1fr) var(--story);
    grid-template-rows: auto auto auto auto auto 1fr auto;
  }
  .head, .bar, .compare { grid-column: 1 / -1; }
  .lab[data-controls="full"] :is(.guide-room, .about, .story, .panels) { grid-column: 2; }
  .lab[data-controls="full"] .main {
    grid-column: 1; grid-row: 3 / 7; align-self: start; position: sticky; top: 0; background: var(--bg); z-index: 1;
  }
  .compare { grid-row: 2; } .guide-room { grid-row: 3; } .about { grid-row: 4; }
  .lab[data-controls="full"] .story { grid-row: 5; } .panels { grid-row: 6; }
  .lab[data-controls="full"] > .bar { grid-row: 7; }
}
@container lab (max-width: 1299px) {
  .lab[data-controls="full"] .timer-bar, .protocol { display: none; }
}
@container lab (max-width: 1099px) {
  .place .where { display: none; }
}
@container lab (max-width: 62em) {
  .unit-noun { display: none; }
}
@container lab (max-width: 46em) {
  .unit { display: none; }
}
/* The page's own head names the run; for whoever has it read, it is still here. */
@container lab (max-width: 899px) {
  .lab[data-controls="full"] .titles {
    position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%);
  }
  .lab[data-controls="full"] .head { grid-template-columns: minmax(0, 1fr) max-content; }
}
@container lab (max-width: 639px) {
  .timer-bar { display: none; }
  .offer { grid-template-columns: 1fr; gap: 0; }
}
@container lab (width < 480px) {
  .walk, .play, .try, .tab, .offer, .checkbox, summary { min-height: 44px; }
  .walk { min-width: 44px; align-items: center; }
  .tab { padding: 0 .1em; }
  .moment-parts > span { display: none; }
  .bar { position: sticky; padding: .2em 0; }
  .state caption { padding: 0; }
  .state thead th { padding-top: .2em; }
  .lab:not([data-controls="full"]) .bar { position: sticky; grid-template-columns: 0 0 minmax(0, 1fr) 10.5em; }
  .bar > .tabs { grid-area: 5 / 4; }
  .lanes { max-height: 4.4em; }
  .story { margin: .4em 0; min-height: 0; }
  .tabs { gap: 0 1em; }
  .title { font-size: .97em; }
  .lab[data-controls="full"] .head { gap: 0 .7em; }
  .head-end { gap: .4em; }
  .head .outcome > span {
    max-width: 6em; overflow: hidden; text-overflow: ellipsis; white-space: nowrap; font-size: .87em;
  }
  .head .outcome:not(.broken) > span { position: absolute; width: 1px; height: 1px; clip-path: inset(50%); }
  .about { grid-template-columns: minmax(0, 1fr) max-content; gap: 0 .6em; margin: 0; align-items: center; }
  .about[data-unfolded] > * { grid-column: 1 / -1; }
  :is(.bar, .about) .unfold {
    display: inline-flex; align-items: center; justify-content: center; min-height: 44px; min-width: 44px;
  }
  .about .claim { display: flex; flex-wrap: wrap; gap: 0 1.2em; }
  .about .claim > span { flex-basis: 100%; }
  .about:not(:has(.unfold:not([hidden]))) .claim { grid-column: 1 / -1; }
  .about:not([data-unfolded]) > .ladder { display: none; }
  .bar { grid-template-columns: repeat(2, max-content) minmax(0, 1fr); }
  .speed { grid-column: 1; } .unit { grid-column: 2; display: inline-flex; } .rail { grid-column: 3; }
  :is(.speed, .unit, .rail) { grid-row: 5; }
  .place { display: none; }
  .lanes { grid-template-columns: minmax(0, 1fr); contain: inline-size; }
  .lane { grid-template-columns: minmax(0, 1fr) max-content; }
  .lane-name { grid-column: 1; } .lane-actions { grid-column: 2; } .lane-track { display: none; }
  .bar > .story {
    display: grid; grid-template-columns: auto 1fr auto; grid-auto-rows: max-content; align-items: baseline;
    gap: .1em .4em; margin: 0; padding: .2em 0; font-size: .93em;
  }
  .bar > .story > * { grid-column: 1 / -1; }
  .bar > .story .story-head { display: contents; }
  .bar > .story h3 { grid-column: 1; align-self: start; margin-top: .35em; }
  .bar > .story h3 > :not(.mark-sign) {
    position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%);
  }
  .bar > .story .sentence { grid-column: 2; font-size: 1.1em; line-height: 1.3; min-height: 2.6em; }
  .bar > .story .unfold { grid-column: 3; order: 1; align-self: start; margin: -.6em 0; padding: 0 .4em; }
  .bar > .story .sentence ~ * { order: 2; }
  .bar > .story .suggestions { flex-wrap: nowrap; }
  .try:nth-child(n + 3) { display: none; }
  .walks { grid-column: 1 / -1; contain: inline-size; margin: 0; justify-content: space-between; }
  .space-time-go { grid-template-columns: 2.2em minmax(5.5em, 7.5em); font-size: .9em; }
  .space-time-time { display: none; }
  .keys-hint, .lab[data-free] .about { display: none; }
  .finish-now { display: inline-flex; align-items: center; min-height: 44px; margin-right: 1em; }
  .state .timers { display: inline-flex; gap: 0 1em; min-height: 0; }
  .state { font-size: .9em; min-width: 0; }
  .state caption { min-width: 20em; }
  .is-crowded .timer-title { max-width: none; white-space: nowrap; }
  .is-crowded .others { display: inline-block; margin: 0 0 0 .3em; }
  .state th, .state td { padding: .3em .5em .3em .15em; }
  .sheet { font-size: .9em; }
  .sheet th, .sheet td { padding: .3em .5em .3em .15em; }
  .sheet td { max-width: 14em; }
  .sheet tbody th[scope="row"] { position: sticky; }
  .sheet-name { position: sticky; left: 0; }
  .sheet-bar select, .sheet-bar .segment { min-height: 44px; }
  .sheet .sheet-node { background: var(--soft); position: static; }
  .state td { max-width: 6.4em; }
  .state td.many, .state td.many.durable { max-width: 17em; }
  .state .node-name { gap: .2em; }
  .suggestions { margin-bottom: 0; }
  .try { white-space: normal; text-align: left; max-width: 100%; }
  .state .node-name { min-height: 32px; }
  .state .status { display: block; margin-left: 0; }
  .rail { height: 40px; }
}
/* Turned, three nodes are in sight beside the names of the fields, and no value makes its column wider. */
.pane-state:has(.turned) { container-type: inline-size; }
.state.turned { table-layout: fixed; width: max(100%, 4.8em + var(--nodes) * (100cqi - 4.8em) / 3); }
.state.turned :is(th, td, td.timers-cell) { padding: .25em; white-space: normal; overflow-wrap: anywhere; }
.state.turned thead th { padding-block: 0; font-size: 1em; color: var(--fg); vertical-align: baseline; }
.state.turned tr > :first-child { width: 6em; font-size: .8em; font-weight: 600; color: var(--muted); }
.state.turned tbody th { padding-top: .55em; }
.state.turned .durable-sign { display: inline-block; margin-left: .3em; line-height: 1.2; }
.state.turned caption span { display: inline-block; max-width: 100cqi; }
.state.turned + .more-columns { position: sticky; left: 0; }
.state.turned .timer { flex-wrap: wrap; gap: 0 .3em; }
.state.turned .timer-title { flex-basis: 100%; white-space: normal; }
.state.turned .timer-left { margin: 0; text-align: left; }
.state.turned :is(.force, .others) { min-height: 24px; margin-left: 0; }
@media print { .state.turned { width: 100%; } }
/* Paper has room for all, and nothing to press. What cannot be unfolded is not folded. */
@media screen {
  .about:not([data-unfolded]):has(.unfold:not([hidden])) .description {
    display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 3; overflow: hidden;
  }
  .about:not([data-unfolded]):has(.unfold:not([hidden])) :is(.ruled, .claim > .expected) { display: none; }
}
@container lab (width < 480px) {
  @media screen {
    .bar > .story { max-height: 50dvh; overflow: auto; }
    .about:not([data-unfolded]):has(.unfold:not([hidden])) .description {
      display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 1; overflow: hidden;
    }
    .about:not([data-unfolded]):has(.unfold:not([hidden]))
      .measured > :only-child {
      display: none;
    }
    .bar > .story:not([data-unfolded]) :is(.reasons, .smaller, .strike, .failures li:nth-child(n + 2)) {
      display: none;
    }
    .bar > .story:not([data-unfolded]):has(.unfold:not([hidden])) .sentence {
      display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 3; overflow: hidden;
    }
  }
  /* Magnified, or in a low window, what stays in sight would leave no room for what it tells of. */
  @media (max-height: 420px) {
    .lab[data-controls] .bar { position: relative; }
    .panels { order: 3; }
  }
}
/* In a low window the marks below the line go first. */
@media (max-height: 560px) {
  .rail { height: 34px; overflow: clip; }
  .story { min-height: 0; }
}
@media (prefers-reduced-motion: reduce) { * { transition: none !important; animation: none !important; } }
@media (forced-colors: active) {
  td.changed { outline: 2px dashed Highlight; outline-offset: -2px; }
  td.failed { outline: 3px double CanvasText; outline-offset: -3px; }
  .segment[aria-pressed="true"], .side[aria-pressed="true"], .tab[aria-pressed="true"] {
    background: Highlight; color: HighlightText; forced-color-adjust: none;
  }
  .timer-bar i, .lane-track i { background: CanvasText; forced-color-adjust: none; }
  .rail input { appearance: auto; }
  .track { outline: 1px solid CanvasText; }
  .arrow path:not(.hit), .lane-line, .turn, .cut-line, .cut-sign { stroke: CanvasText; }
  .event { fill: CanvasText; }
  .cluster-node.acted .node-ring { outline: 2px solid CanvasText; outline-offset: 2px; }
}
/* On a wall: the sentence, the table, the model and the rail. */
:host([data-present]) .lab[data-controls="full"] { --story: 0px; grid-template-columns: minmax(0, 1fr); }
:host([data-present]) :is(.head, .about, .guide-room, .panels, .suggestions, .reasons, .smaller, .strike, .branched,
.more-columns, .story-head, .walks, .speed, .unit, .lanes) {
  display: none !important;
}
:host([data-present]) .lab[data-controls] :is(.story, .main) { grid-column: 1 / -1; }
:host([data-present]) .lab[data-controls] .story { grid-row: 1; min-height: 0; margin: .3em 0; }
:host([data-present]) .story .sentence { font-size: 1.36em; min-height: 1.35em; }
:host([data-present]) .lab[data-split] { column-gap: 0; }
:host([data-present]) .lab[data-split] .main { grid-template-columns: minmax(0, 1fr) 27cqw; gap: 0 .6em; }
:host([data-present]) .lab[data-split] .is-crowded .state { font-size: min(.97em, 1.45cqw); }
:host([data-present]) .lab[data-controls] .pane-picture { max-height: calc(100dvh - 5.5em); }
:host([data-present]) :is(.cluster-caption, .cluster-signs) { display: none; }
:host([data-present]) .rail { grid-column: 1 / 5; }
:host([data-present]) :is(.force, .hold, .others, .node-name .icon) { display: none; }
:host([data-present]) .lab[data-split] .is-squeezed :is(.timers-head, .timers-cell) { display: none; }
/* From afar the small number of an entry is a colour, and equal places stand below each other. */
:host([data-present]) .state td.entries { position: relative; max-width: 19em; padding-inline: .5em 1.3em; }
:host([data-present]) .state td.entries .failed-sign { position: absolute; right: 0; }
:host([data-present]) .state [data-shade] {
  display: inline-block; min-width: 2.9em; padding: 0 .15em; margin-bottom: .1em; font-size: 1.15em; line-height: 1.3;
  text-align: center; color: var(--fg); border: 1px solid var(--line-strong);
  background: color-mix(in srgb, hsl(calc(var(--shade) * 137deg) 75% 50%) 28%, var(--bg));
}
${[0, 1, 2, 3, 4, 5, 6, 7, 8, 9].map((shade) => `[data-shade="${shade}"] { --shade: ${shade}; }`).join(' ')}
:host([data-present]) .state del[data-shade] { border-style: dashed; background: none; color: var(--muted); }
:host([data-present]) .state td.entries .parting {
  display: inline-flex; justify-content: center; width: 0; margin-inline: -.15em;
}

.handout { display: none; }
/* On paper: what was expected and what came of it, the sentence, and the shown view in full. */
@media print {
  :host(:not([controls])), :host([controls]) { height: auto !important; }
  :host {
    --fg: #000; --bg: #fff; --muted: #333; --line: #bbb; --line-strong: #666; --changed-bg: #fff; --changed: #000;
    --failed: #000; --failed-bg: #fff;
  }
  .lab { display: block !important; color: #000; background: none; min-height: 0; }
  .head, .titles {
    position: static !important; display: block !important; width: auto !important; height: auto !important;
    overflow: visible !important; clip-path: none !important; border: 0; white-space: normal !important;
  }
  .tabs, .panels, .suggestions, .help-button, .tiny, .notices, .strike, .unfold, .find-button, .more-columns, .ladder,
  .network-chip, .finish-now, .player, .timeline, .pager, .moment-parts, .darts .dart-kind {
    display: none !important;
  }
  .bar { position: static !important; display: block !important; border: 0; padding: 0; }
  .lab .main { position: static !important; display: block !important; }
  .lab[data-split] .cluster { font-size: .8em; }
  .lab[data-split] .pane-frame:has(> .pane-picture) { break-inside: avoid; }
  .story, .story .sentence { min-height: 0; }
  .link, .over-time .go, .logs .go { color: inherit; text-decoration: none; }
  .lab .pane { max-height: none !important; overflow: visible; }
  .state, .sheet { width: 100%; }
  .lab:has(> .handout) :is(.main, .story) { display: none !important; }
  .handout { display: block; }
  .handout > li { break-inside: avoid; padding-top: 1.4em; }
  .handout > li > p { font: 1.2em/1.35 var(--text-face); }
  .state td { white-space: normal; max-width: none; overflow-wrap: break-word; }
  .is-crowded .state { font-size: .8em; }
  .state .timer { flex-wrap: wrap; }
  .state th { min-width: 0 !important; }
  thead { display: table-header-group; }
  thead th, tbody th { position: static; }
  tr, .cluster, .reasons li { break-inside: avoid; }
  .node-name .icon, .pane-frame::before, .pane-frame::after { display: none; }
  td.changed { box-shadow: inset 0 -2px 0 #000; }
  td.gone { background: none; }
  td.failed { box-shadow: inset 0 0 0 2px #000; }
}
`;

/** @type {CSSStyleSheet | null} */
let sheet = null;

/** @param {ShadowRoot} root */
export function adoptStyle(root) {
  if (!sheet) {
    sheet = new CSSStyleSheet();
    sheet.replaceSync(SHEET);
  }
  root.adoptedStyleSheets = [sheet];
}
