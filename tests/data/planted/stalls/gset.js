// A grow-only set with anti-entropy, as a class.
class Replica {
  items = new Set();
  turn = 0;
  constructor(saved = []) {
    for (const item of saved) this.items.add(item);
  }
  get sorted() {
    return [...this.items].sort();
  }
  merge(ctx, items) {
    for (const item of items) this.items.add(item);
    ctx.save({ items: this.sorted });
  }
  gossip(ctx) {
    this.turn = (this.turn + 1) % Math.max(1, ctx.peers.length);
    if (ctx.peers.length) ctx.send(ctx.peers[this.turn], 'State', this.sorted);
    ctx.setTimer('gossip', 300, 500);
  }
}
export default {
  name: 'gset',
  state: 'memory',
  view: (r) => ({ items: r.sorted }),
  init(ctx, disk) {
    ctx.setTimer('gossip', 100, 500);
    return new Replica(disk.items);
  },
  timers: { gossip: (ctx, replica) => replica.gossip(ctx) },
  on: { State: (ctx, replica, items) => replica.merge(ctx, items) },
  requests: {
    'insert {item}'(ctx, replica, { item }, request) {
      replica.merge(ctx, [item]);
      ctx.reply(request);
    },
  },
  liveness: {
    converges: (states) => states.every((s) => [...s.items].sort().join() === [...states[0].items].sort().join()),
  },
};
