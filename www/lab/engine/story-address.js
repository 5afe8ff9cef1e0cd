import { FOLDERS } from './bundled.js';

/** The package's file with a story's script and cards. Other scenarios have none. @param {string} id */
export async function storyAddress(id) {
  const [folder = '', name = ''] = id.split('/');
  const url = (await FOLDERS[folder]?.())?.default?.[name];
  return url instanceof URL ? url : undefined;
}
