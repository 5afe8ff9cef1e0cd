/** The page's input layer: turns the bytes of a file into text with LF line ends, or refuses them with the cause. */

import { isScript } from './script-text.js';

/** A binary file has a NUL among its first bytes. A log may have one further on, where a crash has left a hole. */
const HEAD_CHARS = 64;

/**
 * The browser decodes UTF-8, or the encoding of a byte order mark, and replaces each invalid byte by U+FFFD. A log may
 * have such bytes in the lines that its reader skips.
 * @param {Blob} file
 * @param {string} name - for the error's message
 * @returns {Promise<string>}
 */
export async function readText(file, name) {
  const reader = new FileReader();
  await new Promise((resolve, reject) => {
    reader.onload = resolve;
    reader.onerror = () => reject(reader.error);
    reader.readAsText(file, 'utf-8');
  });
  const text = String(reader.result).replace(/\r\n?/g, '\n');
  if (text.slice(0, HEAD_CHARS).includes('\0'))
    throw new Error(
      `${name}: This is not UTF-8 text. The file is either binary, such as an image or an archive, or text in another encoding.`,
    );
  if (text.trim() === '') throw new Error(`${name}: The file is empty.`);
  const invalid = text.indexOf('\ufffd');
  if (invalid < 0 || !isScript(text)) return text;
  const line = text.slice(0, invalid).split('\n').length;
  throw new Error(`${name}: Line ${line} is not valid UTF-8: save the file as UTF-8.`);
}
