// Fast-HotStuff with honest nodes. A block is the list of the views of its ancestors and its own; `high` is the highest certified block.
const leaderOf = (ctx, view) => ctx.nodes[(view - 1) % ctx.nodes.length];
const quorum = (ctx) => ctx.nodes.length - Math.floor((ctx.nodes.length - 1) / 3);
const viewOf = (block) => block.at(-1) ?? 0;
const isPrefix = (x, y) => x.every((view, i) => y[i] === view);
const persist = (ctx, s) => ctx.save({ view: s.view, high: s.high, committed: s.committed, proposed: s.proposed });

function enter(ctx, s, view) {
  s.view = view;
  for (const tally of [s.votes, s.newViews]) for (const old of Object.keys(tally)) if (old < view) delete tally[old];
  persist(ctx, s);
  ctx.setTimer('timeout', 1000);
}

function propose(ctx, s, view, parent) {
  if (view < s.view || view <= s.proposed) return;
  s.proposed = view;
  ctx.note(`proposes block ${view} on block ${viewOf(parent)}`);
  ctx.tellAll('Propose', { block: [...parent, view] });
}

export default {
  name: 'twochain',
  welcome: 'nodes a b c d',
  members: 'fixed',
  rules: {
    consecutive_views: { title: 'A two-chain commits only if its views are consecutive', default: true },
  },
  init(ctx, disk) {
    const s = { view: 1, high: [], committed: [], proposed: 0, ready: null, votes: {}, newViews: {}, ...disk };
    ctx.setTimer('timeout', 1000);
    if (s.view === 1 && ctx.me === leaderOf(ctx, 1)) {
      s.ready = [];
      ctx.setTimer('block', 400);
    }
    return s;
  },
  timers: {
    block(ctx, s) {
      propose(ctx, s, viewOf(s.ready) + 1, s.ready);
      s.ready = null;
    },
    timeout(ctx, s) {
      enter(ctx, s, s.view + 1);
      ctx.note(`times out into view ${s.view}`);
      ctx.tell(leaderOf(ctx, s.view), 'NewView', { view: s.view, high: s.high });
    },
  },
  on: {
    Propose(ctx, s, { block }) {
      const view = viewOf(block);
      if (view < s.view) return;
      const parent = block.slice(0, -1);
      const grandparent = block.slice(0, -2);
      if (viewOf(parent) > viewOf(s.high)) s.high = parent;
      if (
        viewOf(grandparent) > viewOf(s.committed) &&
        (!ctx.rules.consecutive_views || viewOf(parent) === viewOf(grandparent) + 1)
      ) {
        s.committed = grandparent;
        ctx.note(`commits block ${viewOf(grandparent)}`);
      }
      enter(ctx, s, view + 1);
      ctx.tell(leaderOf(ctx, view + 1), 'Vote', { block });
    },
    Vote(ctx, s, { block }, from) {
      const view = viewOf(block) + 1;
      if (view < s.view || s.votes[view]?.includes(from)) return;
      s.votes[view] = [...(s.votes[view] ?? []), from].sort();
      if (s.votes[view].length !== quorum(ctx)) return;
      ctx.note(`certifies block ${view - 1}`);
      if (viewOf(block) > viewOf(s.high)) s.high = block;
      s.ready = block;
      persist(ctx, s);
      ctx.setTimer('block', 400);
    },
    NewView(ctx, s, { view, high }, from) {
      if (view < s.view) return;
      const highs = Object.values(Object.assign((s.newViews[view] ??= {}), { [from]: high }));
      if (highs.length >= quorum(ctx)) propose(ctx, s, view, highs.sort((x, y) => viewOf(y) - viewOf(x))[0]);
    },
  },
  watch: ({ view, high, committed }) => ({ view, high, committed }),
  history: { longest: [], wrong: null },
  observe(h, { type, node, state }) {
    if (type !== 'state' || isPrefix(state.committed, h.longest)) return;
    if (isPrefix(h.longest, state.committed)) h.longest = state.committed;
    else
      h.wrong ??= `${node} commits the chain ${state.committed.join('-')}, but ${h.longest.join('-')} was committed before`;
  },
  invariants: { one_chain: (_states, { history }) => history.wrong ?? true },
  workload: { nodes: [4, 4] },
};
