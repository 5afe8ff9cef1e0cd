// The process of trusted-relay.js: runs the walker, the prelude and a protocol in Node's own engine, without a sandbox.
// A message is `{load: [walker, prelude, source]}` or `{call: text}`, and a reply is as in trusted.rs.

import { Script, createContext, runInThisContext } from 'node:vm';

/** A call takes some tens of milliseconds. One that is stopped has its steps judged in the sandbox. */
const CALL_MS_MAX = 2_000;

/** The prelude's function. @type {(text: string, module?: unknown) => string} */
let respond;
/** Only a script can have a time limit. The protocol does not run in this context, whose globals would be slow. */
const limited = createContext({ work: () => '' });
const WORK = new Script('work()');

/** @param {{load: [string, string, string]} | {call: string}} message */
async function answer(message) {
  if ('call' in message) {
    limited['work'] = () => respond(message.call);
    return WORK.runInContext(limited, { timeout: CALL_MS_MAX });
  }
  const [walker, prelude, source] = message.load;
  runInThisContext(walker);
  respond = runInThisContext(prelude);
  return respond(
    '{"op":"load"}',
    await import(`data:text/javascript;base64,${Buffer.from(source).toString('base64')}`),
  );
}

// Ctrl-C reaches every process of the terminal, and the program still has to print what it knows.
process.on('SIGINT', () => {});
process.on('disconnect', () => process.exit());
process.on('message', (/** @type {Parameters<typeof answer>[0]} */ message) => {
  answer(message).then(
    (text) => process.send?.(`+${text}`),
    (error) => process.send?.(`-${error}`),
  );
});
