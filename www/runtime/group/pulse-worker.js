/** The worker of pulse.js. It answers each message after the delay that it names. */

globalThis.onmessage = ({ data }) => setTimeout(() => globalThis.postMessage(data.askedMs), data.afterMs);
