// Uses three common packages in its steps. Each of them looks at the clock, draws a seed or sets a global while it loads.
import { List, Map as ImmutableMap } from 'immutable';
import _ from 'lodash';
import { z } from 'zod';

const Hello = z.object({ who: z.string().min(1) });

export default {
  name: 'greet',
  init: () => ({ heard: [] }),
  requests: {
    greet(ctx, _s, _blanks, request) {
      ctx.broadcast('Hello', { who: ctx.me });
      ctx.reply(request);
    },
  },
  on: {
    Hello(_ctx, s, message) {
      const { who } = Hello.parse(_.cloneDeep(message));
      const byList = ImmutableMap(_.uniq([...s.heard, who]).map((name) => [List([name]), name]));
      s.heard = _.sortBy([...byList.values()]);
    },
  },
  invariants: { few: (states) => states.every((s) => s.heard.length < 2) || 'a node has heard two others' },
};
