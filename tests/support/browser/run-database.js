// Runs in a page: reads and writes the lab's database of runs, without the lab's code.

const done = (request) =>
  new Promise((resolve, reject) => {
    request.onsuccess = request.oncomplete = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });

let connecting;

async function runs(mode) {
  if (!connecting) {
    const request = indexedDB.open('consensus-lab');
    request.onupgradeneeded = () => request.result.createObjectStore('runs');
    connecting = done(request);
  }
  return (await connecting).transaction('runs', mode).objectStore('runs');
}

export const keys = async () => done((await runs('readonly')).getAllKeys());
export const values = async () => done((await runs('readonly')).getAll());

/** @param {Record<string, unknown>} entries */
export async function put(entries) {
  const store = await runs('readwrite');
  for (const [key, value] of Object.entries(entries)) store.put(value, key);
  await done(store.transaction);
}
