// Each marked line has a word that its protocol lacks. This program is only compiled.

import { startCluster } from 'consensus-lab/runtime';
import { loadProtocol } from 'consensus-lab/step';

const members = ['a'];
// @ts-expect-error
await startCluster({ protocol: 'raft', members, params: { hartbeat: '100ms' } });
// @ts-expect-error
await startCluster({ protocol: 'raft', members, rules: { prevote: false } });
const raft = await loadProtocol('raft');
const cluster = await startCluster({ protocol: raft, members, rules: { pre_vote: false }, params: { heartbeat: 50 } });
// @ts-expect-error
await cluster.switchRule('redial', true);
const { node, effects } = raft.start({ name: 'a', members });
for (const effect of effects) if (effect.type === 'setTimer') node.step({ type: 'timer', timer: effect.timer });
node.step({ type: 'timer', timer: 'answer:1' });
// @ts-expect-error
node.step({ type: 'timer', timer: 'election_timeout' });
// @ts-expect-error
console.log(node.cells().rol);
console.log(node.cells().role.values);

/** @type {import('consensus-lab/step').Protocol} */
const any = raft;
await startCluster({ protocol: any, members, rules: { any_rule: true } });
await startCluster({ protocol: await loadProtocol('raft', { sockets: true }), members, params: { any_param: 1 } });
await startCluster({ protocol: { js: '' }, members, rules: { own_rule: true } });
