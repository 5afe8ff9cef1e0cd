// Wrong only with two nodes, which it declares.
export default {
  name: 'pair',
  init: () => ({ leads: false }),
  requests: {
    stand(ctx, s, _, request) {
      s.leads = 1 >= ctx.nodes.length / 2;
      ctx.reply(request);
    },
  },
  invariants: { one_leader: (states) => states.filter((s) => s.leads).length < 2 },
  workload: { nodes: [2, 5] },
};
