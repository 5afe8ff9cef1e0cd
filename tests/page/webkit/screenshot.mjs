// Converts Xvfb's frame buffer to PNG. WebDriver's own screenshot command hangs on this display.

import { deflateSync } from 'node:zlib';
import { crc32 } from '../../../www/runtime/crc32.js';

/** The offsets of fields in an XWD header. A colour map follows it, and then rows of BGRX pixels. */
const XWD = { headerBytes: 0, width: 16, height: 20, rowBytes: 48, colours: 76 };
const XWD_COLOUR_BYTES = 12;
const PNG_SIGNATURE = Buffer.from('\x89PNG\r\n\x1a\n', 'latin1');
const PNG_RGB_8_BITS = Buffer.of(8, 2, 0, 0, 0);

/** @param {number} value */
const uint32 = (value) => Buffer.of(value >>> 24, value >>> 16, value >>> 8, value);

/** @param {string} type @param {Buffer[]} data */
function chunk(type, ...data) {
  const body = Buffer.concat([Buffer.from(type), ...data]);
  return Buffer.concat([uint32(body.length - type.length), body, uint32(crc32(body))]);
}

/** @param {Buffer} xwd */
export function xwdToPng(xwd) {
  const field = (/** @type {keyof typeof XWD} */ name) => xwd.readUInt32BE(XWD[name]);
  const [width, height, rowBytes] = [field('width'), field('height'), field('rowBytes')];
  const pixels = xwd.subarray(field('headerBytes') + field('colours') * XWD_COLOUR_BYTES);
  const rows = Array.from({ length: height }, (_, y) => {
    // A row starts with its filter, which is 0 for none.
    const row = Buffer.alloc(1 + 3 * width);
    for (let x = 0; x < width; x += 1) row.writeUIntBE(pixels.readUIntLE(y * rowBytes + 4 * x, 3), 1 + 3 * x, 3);
    return row;
  });
  const header = chunk('IHDR', uint32(width), uint32(height), PNG_RGB_8_BITS);
  return Buffer.concat([PNG_SIGNATURE, header, chunk('IDAT', deflateSync(Buffer.concat(rows))), chunk('IEND')]);
}
