// What each kind of the page's addresses opens.

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { routeOf } from '../../../www/page/runs/routes.js';

it('an address alone decides its route', () => {
  const routes = {
    '': 'home ',
    '?utm_source=x': 'home ',
    '?src=run.txt': 'query ',
    '?plugin=a.js#home/pocket': 'home pocket',
    '#homely': 'unknown homely',
    '#2pc/a-veto': 'story 2pc/a-veto',
    '#2pc/a-veto/broken': 'broken 2pc/a-veto',
    '#2pc/x-blocking': 'scenario 2pc/x-blocking',
    '#paxos/a-two-ballots/broken': 'broken paxos/a-two-ballots',
    '#raft/fig-8': 'scenario raft/fig-8',
    '#raft/fig-8/broken': 'unknown raft/fig-8/broken',
    '#w-08': 'scenario w-08',
    '#raft/4-one-vote-each/2': 'lesson raft/4-one-vote-each/2',
    '#raft/story-first-steps': 'lesson raft/1-first-steps',
    '#live': 'live live',
    '#v2.abc': 'link v2.abc',
  };
  for (const [address, route] of Object.entries(routes)) {
    const { kind, name } = routeOf(new URL(`https://example.org/${address}`), ['2pc/a-veto']);
    assert.equal(`${kind} ${name}`, route, address);
  }
});
