/** A word of 64 random bits, in digits and lower-case letters. */
export function randomWord() {
  const [bits = 0n] = crypto.getRandomValues(new BigUint64Array(1));
  return bits.toString(36);
}
