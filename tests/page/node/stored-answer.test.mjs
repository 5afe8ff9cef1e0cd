// Answers that a card has stored by position.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { labelledAnswer } from '../../../www/lab/run/failure/stored-answer.js';
import { readTour } from '../../../xtask/build/tours.mjs';

test('a stored position names the choice that the reader saw there', () => {
  const id = 'raft/4-one-vote-each';
  const tour = readTour(id, readFileSync(new URL(`../../scenarios/${id}.tour`, import.meta.url), 'utf8'));
  const labels = [0, 1, 2, 3, null].map((choice) => labelledAnswer(tour, { at: 5, choice }).label);
  assert.deepEqual(labels, ['Michel', 'Jean-Pierre', 'Aïcha', 'Nobody', undefined]);
  assert.deepEqual(labelledAnswer(tour, { at: 5, label: 'Nobody' }), { at: 5, label: 'Nobody' });
});
