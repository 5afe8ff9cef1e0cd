// The bully election. The last node that runs becomes the coordinator, and the others follow its heartbeats.
const higher = (ctx) => ctx.nodes.slice(ctx.nodes.indexOf(ctx.me) + 1);
const isHigher = (ctx, node) => higher(ctx).includes(node);

function campaign(ctx, s) {
  s.leader = null;
  s.isCampaigning = true;
  for (const node of higher(ctx)) ctx.send(node, 'Election');
  ctx.setTimer('win', 400);
}

export default {
  name: 'bully',
  init(ctx) {
    ctx.setTimer('suspect', 500, 900);
    return { me: ctx.me, leader: null, isCampaigning: false };
  },
  timers: {
    suspect: campaign,
    win(ctx, s) {
      s.isCampaigning = false;
      s.leader = ctx.me;
      ctx.setTimer('beat', 1);
    },
    beat(ctx, s) {
      if (s.leader !== ctx.me) return;
      ctx.broadcast('Beat');
      ctx.setTimer('beat', 300);
    },
  },
  on: {
    Election(ctx, s, _, from) {
      ctx.send(from, 'Alive');
      if (!s.isCampaigning && s.leader !== ctx.me) campaign(ctx, s);
    },
    Alive(ctx, s) {
      if (!s.isCampaigning) return;
      s.isCampaigning = false;
      ctx.cancelTimer('win');
      ctx.setTimer('suspect', 1200, 1500);
    },
    Beat(ctx, s, _, from) {
      if (!isHigher(ctx, from)) return;
      s.leader = from;
      s.isCampaigning = false;
      ctx.cancelTimer('win');
      ctx.setTimer('suspect', 1000, 1400);
    },
  },
  liveness: { one_leader: (states) => states.every((s) => s.leader === states.at(-1).me) },
  proof: { down: 'minority' },
};
