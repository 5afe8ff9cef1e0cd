/**
 * Addresses such as `#raft/4-one-vote-each/3`, and progress that was stored before 0.3, count a lesson's chapters. This
 * says which cards those are. If a lesson gains or loses a card, the cards here have to follow.
 */

/**
 * `starts` has the first card of each chapter, and `results` its last. `questions` has, by chapter from 1, the card of its
 * question and then the labels of the answers, in the order in which the oldest progress numbers them. Only progress of
 * this `edition` counts.
 * @type {Record<string, {edition: number, starts: string, results: string, questions: Record<number, string[]>}>}
 */
export const FORMER_CHAPTERS = {
  'raft/1-first-steps': {
    edition: 2,
    starts: '1.1 1.2 1.3 1.6 1.7 1.8 1.10',
    results: '1.1 1.2 1.5 1.6 1.7 1.9 1.12',
    questions: { 5: ['1.8', 'Jean-Pierre', 'Aïcha', 'Inès', 'Tom'] },
  },
  'raft/2-build-raft-card-by-card': {
    edition: 2,
    starts: '1.1 1.2 2.1 2.2 3.1 4.1 5.1 5.2',
    results: '1.1 1.4 2.1 2.4 3.3 4.3 5.1 5.4',
    questions: {
      3: ['2.2', '1 and 2', 'Only the later write', 'Nothing'],
      5: ['3.2', 'A follower appends it too', 'A follower passes it to the leader'],
      6: ['4.3', 'Yes', 'No, it missed it'],
      7: ['5.2', 'At Aïcha', 'At Jean-Pierre', 'Nowhere'],
    },
  },
  'raft/3-why-more-than-half': {
    edition: 2,
    starts: '1.1 1.2 2.1 2.3 3.1 3.3 3.4',
    results: '1.1 1.4 2.2 2.5 3.2 3.3 3.5',
    questions: {
      1: ['1.2', 'Wait, since Michel is alive', 'Make itself leader'],
      3: ['2.3', 'Yes, Michel will pass it on', 'No'],
      6: ['3.4', 'Michel’s x=2', 'Aïcha’s x=3', 'Both'],
    },
  },
  'raft/4-one-vote-each': {
    edition: 2,
    starts: '1.1 1.3 2.1 2.3 2.5 3.1 3.3',
    results: '1.2 1.5 2.2 2.4 2.6 3.2 3.5',
    questions: {
      1: ['1.3', 'Michel', 'Jean-Pierre', 'Both', 'Neither'],
      4: ['2.4', 'Vote again', 'Refuse'],
      5: ['2.6', 'Its log', 'Its term and vote'],
      6: ['3.2', 'Michel', 'Jean-Pierre', 'Aïcha', 'Nobody'],
    },
  },
  'raft/5-yesterdays-leader': {
    edition: 2,
    starts: '1.1 1.2 1.3 2.1 2.3 3.1 3.2 3.3',
    results: '1.1 1.2 1.5 2.2 2.5 3.1 3.2 3.5',
    questions: {
      1: ['1.2', 'Yes', 'No'],
      4: ['2.3', 'x=1', 'x=2', 'x=1, then x=2'],
      7: ['3.3', 'Nothing', 'Elect a second leader'],
    },
  },
  'raft/6-mending-logs': {
    edition: 2,
    starts: '1.1 1.2 1.4 2.1 2.2 2.4 3.1 3.3',
    results: '1.1 1.3 1.5 2.1 2.3 2.5 3.2 3.5',
    questions: {
      2: ['1.4', 'Yes, it is committed', 'No'],
      5: ['2.4', 'Michel’s', 'Jean-Pierre’s'],
      6: ['2.5', 'The candidate’s term', 'The term of its last entry'],
      7: ['3.3', 'x=2, x=4', 'x=3, x=4'],
    },
  },
  'raft/7-figure-8': {
    edition: 2,
    starts: '1.1 1.2 2.2 2.4 3.1 4.1 4.3',
    results: '1.1 2.1 2.3 2.5 3.3 4.2 4.5',
    questions: {
      1: ['1.2', 'Yes', 'No, it lacks x=2'],
      3: ['2.4', 'x=2', 'x=3'],
      5: ['3.3', 'Yes', 'No'],
      6: ['4.3', 'Yes, every node has it', 'No'],
    },
  },
  'raft/8-raft-at-work': {
    edition: 2,
    starts: '1.1 1.2 1.3 2.1 2.2 2.4',
    results: '1.1 1.2 1.5 2.1 2.3 2.5',
    questions: { 2: ['1.3', 'Yes, like any follower', 'No'], 5: ['2.4', 'Inès', 'Jean-Pierre', 'Both'] },
  },
  'raft/9-unfair-networks': {
    edition: 1,
    starts: '1.1 1.2 1.3 2.1 2.2 2.3 3.1 3.3 4.1 4.3',
    results: '1.1 1.2 1.5 2.1 2.2 2.4 3.2 3.5 4.2 4.5',
    questions: {
      2: ['1.3', '1', '2', 'None'],
      5: ['2.3', '1', '2'],
      7: ['3.3', 'Yes, after a timeout', 'No'],
      9: ['4.3', 'Michel', 'Jean-Pierre', 'Nobody'],
    },
  },
  'paxos/1-one-value': {
    edition: 2,
    starts: '1.1 1.2 1.3 1.4 1.5 2.2 2.4 3.2 3.3 4.1 4.3',
    results: '1.1 1.2 1.3 1.4 2.1 2.3 3.1 3.2 3.5 4.2 4.5',
    questions: { 6: ['2.4', 'Yes', 'No, it has accepted x'], 8: ['3.3', 'x', 'y'], 10: ['4.3', 'x', 'y', 'Neither'] },
  },
  'paxos/2-promises-that-last': {
    edition: 2,
    starts: '1.2 1.4 2.1 2.4 3.2 3.4 4.2 4.4',
    results: '1.3 1.5 2.3 3.1 3.3 4.1 4.3 4.5',
    questions: {
      1: ['1.4', 'Accept x', 'Reject it'],
      3: ['2.4', 'x', 'Its own, y'],
      5: ['3.3', 'Yes, 3 is higher than 1', 'No'],
      7: ['4.3', 'x', 'y'],
    },
  },
  '2pc/1-all-or-nothing': {
    edition: 2,
    starts: '1.1 1.2 1.3 1.4 2.1 2.3 3.2 3.3 4.1 4.3 5.1 5.2 6.2 7.2 8.1 9.2',
    results: '1.1 1.2 1.3 1.5 2.2 3.1 3.2 3.5 4.2 4.5 5.1 6.1 7.1 7.4 9.1 9.4',
    questions: {
      7: ['3.3', 'Ask for the outcome', 'Abort'],
      14: ['7.3', 'Commit', 'Abort'],
      16: ['9.4', 'Wait', 'Commit', 'Abort'],
    },
  },
  'watercraft/1-a-group-and-its-host': {
    edition: 1,
    starts: '1.2 2.2 3.1 3.2',
    results: '2.1 2.4 3.1 3.3',
    questions: { 3: ['3.2', 'Keep following c', 'Make itself host', 'Follow e'] },
  },
  'watercraft/2-two-hosts-two-truths': {
    edition: 1,
    starts: '1.2 2.3 3.2',
    results: '2.2 3.1 3.4',
    questions: { 2: ['2.4', 'Each side keeps its own', 'Both are undone', 'One replaces the other'] },
  },
  'watercraft/3-the-bug-that-waits': {
    edition: 1,
    starts: '1.1 1.4 2.3 3.1',
    results: '1.3 2.2 2.5 3.2',
    questions: { 1: ['1.2', 'Yes, d is silent', 'No'] },
  },
  'itchain/1-from-a-payment-to-a-block': {
    edition: 1,
    starts: '1.1 2.1 3.2',
    results: '1.3 3.1 3.3',
    questions: { 3: ['3.3', '−470', '30', '0'] },
  },
  'itchain/2-choosing-a-leader': {
    edition: 1,
    starts: '1.2 2.2 3.2 4.2',
    results: '2.1 3.1 4.1 4.3',
    questions: { 3: ['3.3', 'Nobody', 'B', 'C'] },
  },
  'itchain/3-when-the-leader-lies': {
    edition: 1,
    starts: '1.2 2.2 3.2 4.2 5.2',
    results: '2.1 3.1 4.1 5.1 5.2',
    questions: { 3: ['3.3', 'Nothing', 'An error in block 2', 'An error in block 3'] },
  },
  'pocket/1-a-sentence-on-a-wire': {
    edition: 1,
    starts: '1.2 2.3 3.1 3.2 4.2 5.2',
    results: '2.2 2.4 3.1 4.1 5.1 5.2',
    questions: { 2: ['2.4', 'One message', 'One message for each piece'] },
  },
  'pocket/2-silence-on-the-line': {
    edition: 1,
    starts: '1.2 2.1 3.2 4.2',
    results: '1.3 3.1 4.1 4.3',
    questions: { 2: ['2.3', 'Flush before closing', 'Probe a silent socket', 'Forget timed-out requests'] },
  },
  'pocket/3-telling-everybody': {
    edition: 1,
    starts: '1.1 2.2 3.2 4.2',
    results: '2.1 3.1 4.1 4.3',
    questions: { 1: ['1.2', '2', '6', '10'] },
  },
  'vr/1-views': {
    edition: 1,
    starts: '1.1 1.2 1.3 1.4 2.1 2.3 3.4 4.4 5.4 6.4',
    results: '1.1 1.2 1.3 1.5 2.2 3.3 4.3 5.3 6.3 6.5',
    questions: { 5: ['2.3', 'b', 'c'] },
  },
  'raft/10-the-talk': {
    edition: 1,
    starts:
      '1.1 2.1 3.1 4.1 5.1 6.1 7.1 8.1 9.1 10.1 11.1 12.1 13.1 14.1 15.1 16.1 17.1 18.1 19.1 20.1 21.1 22.1 23.1 24.1 25.1 26.1 27.1 28.1 29.1 30.1 31.1 32.1 33.1 34.1 35.1 36.1 37.1',
    results:
      '1.2 2.2 3.2 4.3 5.3 6.3 7.3 8.3 9.2 10.3 11.2 12.3 13.3 14.3 15.3 16.3 17.3 18.3 19.2 20.3 21.3 22.3 23.4 24.3 25.3 26.3 27.3 28.3 29.4 30.4 31.3 32.3 33.3 34.3 35.3 36.3 37.3',
    questions: {},
  },
};
