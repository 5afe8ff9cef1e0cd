/**
 * Reads the answer in a card's stored progress. Older progress has the position of the choice instead of its label.
 */

/** The cards whose right choice is the last one in that progress, and elsewhere now. */
const REORDERED = [
  '2pc/1-all-or-nothing/7',
  '2pc/1-all-or-nothing/16',
  'raft/2-build-raft-card-by-card/3',
  'raft/2-build-raft-card-by-card/5',
  'raft/3-why-more-than-half/1',
  'raft/4-one-vote-each/6',
  'raft/5-yesterdays-leader/7',
  'raft/7-figure-8/6',
  'raft/9-unfair-networks/7',
];

/**
 * @param {import('../../engine/messages.js').Tour} tour
 * @param {{at: number, label?: string, choice?: number | null}} answer
 * @returns {{at: number, label?: string}}
 */
export function labelledAnswer({ id, chapters }, { choice, ...answer }) {
  const choices = [...(chapters[answer.at]?.choices ?? [])];
  if (REORDERED.includes(`${id}/${answer.at + 1}`))
    choices.sort((one, other) => Number(one.isRight) - Number(other.isRight));
  const label = choices[choice ?? -1]?.label;
  return label === undefined ? answer : { ...answer, label };
}
