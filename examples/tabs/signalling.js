// Without a signalling server, the group connects the tabs of one browser. serve.mjs replaces this file.

export const peerjs = undefined;
