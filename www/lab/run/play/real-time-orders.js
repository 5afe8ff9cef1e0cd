/** Carries out actions on a real-time cluster. The core has read and checked them. */

/** @import { Order, Plan } from '../../engine/orders.js' */

/** The tables show a request's answer, so nothing waits for it. */
const REQUEST_MS = 1;

/**
 * Resolves when the recording has the action.
 * @param {Order} order
 * @param {{cluster: import('../../../runtime/cluster.js').WorkerCluster, agenda: import('./agenda.js').Agenda, plan: Plan}} run
 */
export async function carryOut(order, run) {
  await begin(order, run);
  await run.cluster.caughtUp();
}

/** @type {(...given: Parameters<typeof carryOut>) => unknown} */
function begin(order, { cluster, agenda, plan }) {
  switch (order.kind) {
    case 'spawn': {
      const configured = plan.starts.find(({ name }) => name === order.node)?.configured ?? order.configured;
      return cluster.spawn(order.node, { contact: order.contact, configured });
    }
    case 'restart':
      return cluster.restart(order.node, { contact: order.contact ?? undefined });
    case 'node':
      return cluster[order.verb](order.node);
    case 'timer':
      return cluster.operateTimer(order.node, order.verb, order.timer);
    case 'request':
      return cluster.request(order.node, order.request, { timeoutMs: REQUEST_MS });
    case 'unheard':
      return cluster.annotate(order.line);
    case 'links':
      if (order.verb === 'merge') return cluster.bus.heal();
      return order.verb === 'partition' ? cluster.bus.partition(order.groups) : cluster.bus[order.verb](order.groups);
    case 'network':
      return cluster.bus.configure(order.conditions);
    case 'settings': {
      const changes = { rules: Object.fromEntries(order.rules), params: Object.fromEntries(order.params) };
      return cluster.changeSettings(changes, order.line);
    }
    case 'repeat':
      // The core counts the turns from the recorded time, which is later than now if the hub is busy.
      return cluster.annotate(order.line).then((atMs) => {
        if (atMs !== null) agenda.repeat(order, atMs);
      });
    case 'cancel':
      agenda.cancel(order.only);
      return cluster.annotate(order.line);
    case 'simulated':
      throw new Error(`${order.reason} Click an earlier place on the time line to try it on a simulated branch.`);
  }
}
